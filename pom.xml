<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <groupId>io.cartwheel</groupId>
  <artifactId>cartwheel</artifactId>
  <version>1.7.0</version>
  <packaging>pom</packaging>
  <name>Cartwheel</name>
  <description>Amazon's Dynamo behind a Redis face</description>
  <licenses>
    <license>
      <name>Apache-2.0</name>
      <url>https://www.apache.org/licenses/LICENSE-2.0</url>
    </license>
  </licenses>

  <modules>
    <module>storage</module>
    <module>cluster</module>
    <module>protocol-resp</module>
    <module>deploy</module>
    <module>conformance-tests</module>
  </modules>

  <properties>
    <maven.compiler.release>25</maven.compiler.release>
    <project.build.sourceEncoding>UTF-8</project.build.sourceEncoding>
    <project.build.outputTimestamp>2026-01-01T00:00:00Z</project.build.outputTimestamp>

    <netty.version>4.2.22.Final</netty.version>
    <rocksdb.version>11.14.0</rocksdb.version>
    <config.version>1.4.10</config.version>
    <metrics.version>4.2.40</metrics.version>
    <commons-rng.version>1.7</commons-rng.version>
    <hdrhistogram.version>2.2.2</hdrhistogram.version>
    <je.version>18.3.12</je.version>
    <h2.version>2.6.260</h2.version>
    <hikari.version>7.1.0</hikari.version>
    <mariadb-client.version>4.0.0</mariadb-client.version>
    <postgresql-client.version>42.7.15</postgresql-client.version>
    <sqlite.version>3.55.0.0</sqlite.version>
    <hash4j.version>0.32.0</hash4j.version>
    <slf4j.version>2.0.20</slf4j.version>
    <logback.version>1.6.10</logback.version>
    <bouncycastle.version>1.87</bouncycastle.version>
    <aws-sdk.version>2.61.10</aws-sdk.version>
    <picocli.version>4.7.7</picocli.version>
    <prometheus.version>1.10.0</prometheus.version>
    <!-- deploy/src/test/browser/package.json has the same version, for its types. -->
    <uplot.version>1.6.30</uplot.version>
    <jspecify.version>1.0.1</jspecify.version>

    <junit.version>6.1.3</junit.version>
    <archunit.version>1.5.1</archunit.version>
    <jazzer.version>0.30.0</jazzer.version>
    <jmh.version>1.37</jmh.version>
    <lettuce.version>7.9.0.RELEASE</lettuce.version>
    <xchart.version>4.0.4</xchart.version>
    <jedis.version>8.0.2</jedis.version>
    <gson.version>2.15.0</gson.version>
    <jackson.version>2.23.1</jackson.version>
    <re2j.version>1.9</re2j.version>
    <selenium.version>4.55.0</selenium.version>
    <snakeyaml.version>2.7</snakeyaml.version>
    <kubernetes-client.version>27.0.1</kubernetes-client.version>
    <redisson.version>4.9.0</redisson.version>
    <spring-data-redis.version>4.2.1</spring-data-redis.version>
    <spring-session.version>4.2.0</spring-session.version>

    <!-- For the benchmark alone; see the profile peers. -->
    <infinispan.version>16.0.7</infinispan.version>

    <errorprone.version>2.54.0</errorprone.version>
    <nullaway.version>0.14.4</nullaway.version>
    <spotless.version>3.12.0</spotless.version>
    <google-java-format.version>2.0.0</google-java-format.version>
    <surefire.version>3.7.0</surefire.version>
    <!-- Most tests are over before the optimizing compiler has paid for the core that it takes. -->
    <test.compiler.tier>1</test.compiler.tier>
    <!-- Further options that depend on the machine; deploy/bin/test chooses them. -->
    <test.jvm.options/>
    <!-- Runs that share a checkout need folders of their own in target/. -->
    <test.lane>surefire</test.lane>
    <!-- The JUnit tags that Surefire runs: the stages quick and slow. See deploy/bin/test for the others. -->
    <groups>!long</groups>
  </properties>

  <dependencyManagement>
    <dependencies>
      <dependency><groupId>io.cartwheel</groupId><artifactId>storage</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.cartwheel</groupId><artifactId>storage</artifactId><version>${project.version}</version><type>test-jar</type></dependency>
      <dependency><groupId>io.cartwheel</groupId><artifactId>cluster</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.cartwheel</groupId><artifactId>cluster</artifactId><version>${project.version}</version><type>test-jar</type></dependency>
      <dependency><groupId>io.cartwheel</groupId><artifactId>protocol-resp</artifactId><version>${project.version}</version><type>test-jar</type></dependency>
      <dependency><groupId>io.cartwheel</groupId><artifactId>protocol-resp</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.cartwheel</groupId><artifactId>deploy</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.netty</groupId><artifactId>netty-bom</artifactId><version>${netty.version}</version><type>pom</type><scope>import</scope></dependency>
      <dependency><groupId>org.bouncycastle</groupId><artifactId>bc-jdk18on-bom</artifactId><version>${bouncycastle.version}</version><type>pom</type><scope>import</scope></dependency>
      <dependency><groupId>software.amazon.awssdk</groupId><artifactId>bom</artifactId><version>${aws-sdk.version}</version><type>pom</type><scope>import</scope></dependency>
      <dependency><groupId>org.rocksdb</groupId><artifactId>rocksdbjni</artifactId><version>${rocksdb.version}</version></dependency>
      <dependency><groupId>com.sleepycat</groupId><artifactId>je</artifactId><version>${je.version}</version></dependency>
      <dependency><groupId>com.h2database</groupId><artifactId>h2-mvstore</artifactId><version>${h2.version}</version></dependency>
      <dependency><groupId>com.zaxxer</groupId><artifactId>HikariCP</artifactId><version>${hikari.version}</version></dependency>
      <dependency><groupId>org.mariadb.jdbc</groupId><artifactId>mariadb-java-client</artifactId><version>${mariadb-client.version}</version></dependency>
      <dependency>
        <groupId>org.postgresql</groupId><artifactId>postgresql</artifactId><version>${postgresql-client.version}</version>
        <exclusions>
          <!-- Annotations, for the compiler only. -->
          <exclusion><groupId>org.checkerframework</groupId><artifactId>checker-qual</artifactId></exclusion>
        </exclusions>
      </dependency>
      <dependency><groupId>org.xerial</groupId><artifactId>sqlite-jdbc</artifactId><version>${sqlite.version}</version></dependency>
      <dependency><groupId>com.typesafe</groupId><artifactId>config</artifactId><version>${config.version}</version></dependency>
      <dependency><groupId>info.picocli</groupId><artifactId>picocli</artifactId><version>${picocli.version}</version></dependency>
      <dependency><groupId>io.dropwizard.metrics</groupId><artifactId>metrics-core</artifactId><version>${metrics.version}</version></dependency>
      <dependency><groupId>org.hdrhistogram</groupId><artifactId>HdrHistogram</artifactId><version>${hdrhistogram.version}</version></dependency>
      <dependency><groupId>com.dynatrace.hash4j</groupId><artifactId>hash4j</artifactId><version>${hash4j.version}</version></dependency>
      <dependency><groupId>org.slf4j</groupId><artifactId>slf4j-api</artifactId><version>${slf4j.version}</version></dependency>
      <dependency><groupId>ch.qos.logback</groupId><artifactId>logback-classic</artifactId><version>${logback.version}</version></dependency>
      <dependency><groupId>io.prometheus</groupId><artifactId>prometheus-metrics-instrumentation-jvm</artifactId><version>${prometheus.version}</version></dependency>
      <dependency><groupId>io.prometheus</groupId><artifactId>prometheus-metrics-exposition-textformats</artifactId><version>${prometheus.version}</version></dependency>
      <dependency><groupId>org.webjars.npm</groupId><artifactId>uplot</artifactId><version>${uplot.version}</version></dependency>
      <dependency><groupId>org.jspecify</groupId><artifactId>jspecify</artifactId><version>${jspecify.version}</version></dependency>
      <dependency><groupId>org.junit</groupId><artifactId>junit-bom</artifactId><version>${junit.version}</version><type>pom</type><scope>import</scope></dependency>
      <dependency><groupId>com.tngtech.archunit</groupId><artifactId>archunit</artifactId><version>${archunit.version}</version></dependency>
      <dependency><groupId>com.code-intelligence</groupId><artifactId>jazzer</artifactId><version>${jazzer.version}</version></dependency>
      <dependency><groupId>org.openjdk.jmh</groupId><artifactId>jmh-core</artifactId><version>${jmh.version}</version></dependency>
      <dependency><groupId>org.openjdk.jmh</groupId><artifactId>jmh-generator-annprocess</artifactId><version>${jmh.version}</version></dependency>
      <dependency><groupId>org.apache.commons</groupId><artifactId>commons-rng-sampling</artifactId><version>${commons-rng.version}</version></dependency>
      <dependency><groupId>io.lettuce</groupId><artifactId>lettuce-core</artifactId><version>${lettuce.version}</version></dependency>
      <dependency><groupId>org.knowm.xchart</groupId><artifactId>xchart</artifactId><version>${xchart.version}</version></dependency>
      <dependency><groupId>redis.clients</groupId><artifactId>jedis</artifactId><version>${jedis.version}</version></dependency>
      <dependency><groupId>com.google.code.gson</groupId><artifactId>gson</artifactId><version>${gson.version}</version></dependency>
      <dependency><groupId>com.fasterxml.jackson.core</groupId><artifactId>jackson-core</artifactId><version>${jackson.version}</version></dependency>
      <dependency><groupId>com.google.re2j</groupId><artifactId>re2j</artifactId><version>${re2j.version}</version></dependency>
      <dependency><groupId>org.seleniumhq.selenium</groupId><artifactId>selenium-chrome-driver</artifactId><version>${selenium.version}</version></dependency>
      <dependency><groupId>org.yaml</groupId><artifactId>snakeyaml</artifactId><version>${snakeyaml.version}</version></dependency>
      <dependency><groupId>io.kubernetes</groupId><artifactId>client-java-api</artifactId><version>${kubernetes-client.version}</version></dependency>
      <dependency><groupId>org.redisson</groupId><artifactId>redisson</artifactId><version>${redisson.version}</version></dependency>
      <dependency><groupId>org.springframework.data</groupId><artifactId>spring-data-redis</artifactId><version>${spring-data-redis.version}</version></dependency>
      <dependency><groupId>org.springframework.session</groupId><artifactId>spring-session-data-redis</artifactId><version>${spring-session.version}</version></dependency>
    </dependencies>
  </dependencyManagement>

  <dependencies>
    <!-- For the compiler and the reader; nothing looks for it at run time. -->
    <dependency><groupId>org.jspecify</groupId><artifactId>jspecify</artifactId><scope>provided</scope></dependency>
    <dependency><groupId>org.junit.jupiter</groupId><artifactId>junit-jupiter</artifactId><scope>test</scope></dependency>
    <dependency><groupId>com.tngtech.archunit</groupId><artifactId>archunit</artifactId><scope>test</scope></dependency>
  </dependencies>

  <build>
    <pluginManagement>
      <plugins>
        <plugin>
          <artifactId>maven-compiler-plugin</artifactId>
          <version>3.16.0</version>
          <configuration>
            <parameters>true</parameters>
            <showWarnings>true</showWarnings>
            <!-- JMH's processor is on a class path of tests; deploy/bin/bench runs it, and no build does. -->
            <proc>none</proc>
            <!-- Else each joined text costs a node a class at its start. -->
            <compilerArgs><arg>-XDstringConcat=inline</arg></compilerArgs>
          </configuration>
        </plugin>
        <plugin>
          <artifactId>maven-surefire-plugin</artifactId>
          <version>${surefire.version}</version>
          <configuration>
            <!-- What MVStore asserts is not what it throws where a user runs it. -->
            <argLine>-Xmx768m -XX:+UseSerialGC -XX:TieredStopAtLevel=${test.compiler.tier} ${test.jvm.options} -Dtest.fork=${surefire.forkNumber} -da:org.h2... --enable-native-access=ALL-UNNAMED --sun-misc-unsafe-memory-access=allow -Dio.netty.noUnsafe=false</argLine>
            <trimStackTrace>false</trimStackTrace>
            <tempDir>${test.lane}</tempDir>
            <reportsDirectory>${project.build.directory}/${test.lane}-reports</reportsDirectory>
          </configuration>
        </plugin>
        <plugin><artifactId>maven-jar-plugin</artifactId><version>3.5.1</version></plugin>
        <plugin><artifactId>maven-resources-plugin</artifactId><version>3.5.0</version></plugin>
        <plugin><artifactId>maven-clean-plugin</artifactId><version>3.5.0</version></plugin>
        <plugin><artifactId>maven-install-plugin</artifactId><version>3.2.0</version></plugin>
        <plugin><artifactId>maven-deploy-plugin</artifactId><version>3.2.0</version></plugin>
        <plugin><artifactId>maven-site-plugin</artifactId><version>3.22.0</version></plugin>
        <plugin><artifactId>maven-dependency-plugin</artifactId><version>3.11.0</version></plugin>
        <plugin><artifactId>maven-antrun-plugin</artifactId><version>3.2.0</version></plugin>
        <plugin><groupId>org.cyclonedx</groupId><artifactId>cyclonedx-maven-plugin</artifactId><version>2.9.3</version></plugin>
        <plugin>
          <groupId>com.diffplug.spotless</groupId>
          <artifactId>spotless-maven-plugin</artifactId>
          <version>${spotless.version}</version>
          <configuration>
            <java>
              <googleJavaFormat><version>${google-java-format.version}</version></googleJavaFormat>
            </java>
          </configuration>
        </plugin>
      </plugins>
    </pluginManagement>
    <plugins>
      <plugin>
        <artifactId>maven-enforcer-plugin</artifactId>
        <version>3.8.0</version>
        <inherited>false</inherited>
        <executions>
          <execution>
            <goals><goal>enforce</goal></goals>
            <configuration>
              <rules>
                <requireJavaVersion><version>[${maven.compiler.release},)</version></requireJavaVersion>
                <requireMavenVersion><version>[3.10,)</version></requireMavenVersion>
              </rules>
            </configuration>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>

  <profiles>
    <!-- A test that is asked for by name (-Dtest) runs whatever its tags. -->
    <profile>
      <id>named-tests</id>
      <activation><property><name>test</name></property></activation>
      <properties><groups>long | !long</groups></properties>
    </profile>
    <!-- Goes through the phases up to test-compile without building: the modules then find each other's classes. -->
    <profile>
      <id>prebuilt</id>
      <properties>
        <maven.main.skip>true</maven.main.skip>
        <maven.resources.skip>true</maven.resources.skip>
      </properties>
      <build>
        <plugins>
          <plugin><artifactId>maven-compiler-plugin</artifactId><configuration><skip>true</skip></configuration></plugin>
        </plugins>
      </build>
    </profile>
    <!-- What deploy/bin/bench fetches when it is asked to measure other stores; no build turns it on. -->
    <profile>
      <id>peers</id>
      <properties>
        <!-- The one that this Infinispan is built with. -->
        <netty.version>4.1.130.Final</netty.version>
      </properties>
      <dependencies>
        <dependency><groupId>org.infinispan</groupId><artifactId>infinispan-server-resp</artifactId><version>${infinispan.version}</version></dependency>
        <dependency><groupId>org.infinispan</groupId><artifactId>infinispan-api</artifactId><version>${infinispan.version}</version></dependency>
      </dependencies>
    </profile>
    <!-- The stage checks of deploy/bin/test: formatter, Error Prone, and every warning an error. -->
    <profile>
      <id>checks</id>
      <build>
        <plugins>
          <plugin>
            <groupId>com.diffplug.spotless</groupId>
            <artifactId>spotless-maven-plugin</artifactId>
            <executions>
              <execution><goals><goal>check</goal></goals><phase>validate</phase></execution>
            </executions>
          </plugin>
          <plugin>
            <artifactId>maven-compiler-plugin</artifactId>
            <configuration>
              <compilerArgs combine.children="append">
                <arg>-Xlint:all,-processing,-serial</arg>
                <arg>-Werror</arg>
                <arg>-XDcompilePolicy=simple</arg>
                <arg>--should-stop=ifError=FLOW</arg>
                <!-- Arrays in records: messages and values hold bytes that nobody compares. Futures:
                     a write to a channel that fails closes it, and the close is what is handled. Identity: a merge
                     that brings nothing returns the same object. Mutability: an empty result is List.of(), which
                     allocates nothing. The rest: matters of taste. -->
                <arg>-Xplugin:ErrorProne -Xep:ArrayRecordComponent:OFF -Xep:MissingSummary:OFF -Xep:FutureReturnValueIgnored:OFF -Xep:ReferenceEquality:OFF -Xep:MixedMutabilityReturnType:OFF -Xep:NonApiType:OFF -Xep:UnnecessaryLambda:OFF -Xep:BadImport:OFF -Xep:JavaLangClash:OFF -Xep:StatementSwitchToExpressionSwitch:OFF -Xep:InlineFormatString:OFF -XepOpt:NullAway:AnnotatedPackages=io.cartwheel</arg>
              </compilerArgs>
              <annotationProcessorPaths>
                <path>
                  <groupId>com.google.errorprone</groupId>
                  <artifactId>error_prone_core</artifactId>
                  <version>${errorprone.version}</version>
                </path>
              </annotationProcessorPaths>
            </configuration>
            <executions>
              <execution>
                <!-- Tests pass null where they like. -->
                <id>default-compile</id>
                <configuration>
                  <annotationProcessorPaths combine.children="append">
                    <path>
                      <groupId>com.uber.nullaway</groupId>
                      <artifactId>nullaway</artifactId>
                      <version>${nullaway.version}</version>
                    </path>
                  </annotationProcessorPaths>
                </configuration>
              </execution>
            </executions>
          </plugin>
        </plugins>
      </build>
    </profile>
  </profiles>
</project>
