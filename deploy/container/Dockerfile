# The context is the unpacked archive. In a checkout:
#   deploy/bin/package && docker build -t cartwheel deploy/target/dist/cartwheel

# A stage of its own, or the untrimmed jars would stay in a layer of the image.
FROM debian:13-slim AS libraries
RUN apt-get update && apt-get install -y --no-install-recommends zip
COPY deploy/container/trim-libraries /usr/local/bin/
COPY lib /opt/cartwheel/lib
RUN /usr/local/bin/trim-libraries /opt/cartwheel/lib

FROM debian:13-slim

# The JRE's package links man pages into a directory that slim images lack.
RUN mkdir -p /usr/share/man/man1 \
 && apt-get update \
 && apt-get install -y --no-install-recommends openjdk-25-jre-headless redis-tools curl openssl \
 && rm -rf /var/lib/apt/lists/*

RUN groupadd --gid 10001 cartwheel \
 && useradd --uid 10001 --gid 10001 --no-log-init --home-dir /nonexistent --shell /usr/sbin/nologin cartwheel \
 && install -d -o 10001 -g 10001 /var/lib/cartwheel \
 && ln -s /opt/cartwheel/bin/cartwheel /usr/local/bin/cartwheel

COPY --from=libraries /opt/cartwheel/lib /opt/cartwheel/lib
COPY bin /opt/cartwheel/bin
COPY licenses /opt/cartwheel/licenses
COPY LICENSE NOTICE bom.cdx.json /opt/cartwheel/
COPY deploy/container/entrypoint /opt/cartwheel/bin/
COPY deploy/container/cartwheel.conf /etc/cartwheel/

# With the archive of its classes a node starts in half the time, and a container could not keep one that it made.
ENV CACHE_DIRECTORY=/opt/cartwheel/cache
RUN CACHE_DIRECTORY=/opt/cartwheel/cache cartwheel class-archive && chmod -R a+rX /opt/cartwheel/cache

LABEL org.opencontainers.image.title=Cartwheel org.opencontainers.image.licenses=Apache-2.0
# glibc otherwise keeps up to eight arenas of RocksDB's freed memory for each core of the host.
ENV LANG=C.UTF-8 MALLOC_ARENA_MAX=4
USER 10001:10001
WORKDIR /var/lib/cartwheel
VOLUME /var/lib/cartwheel
# Clients, Redis Cluster clients, HTTP, peers.
EXPOSE 6379 7379 8379 16379
HEALTHCHECK --interval=10s --start-period=60s CMD ["curl", "-fsS", "http://127.0.0.1:8379/health/ready"]
ENTRYPOINT ["/opt/cartwheel/bin/entrypoint"]
CMD ["server"]
