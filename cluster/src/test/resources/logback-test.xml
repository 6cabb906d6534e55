<configuration>
  <appender name="out" class="ch.qos.logback.core.ConsoleAppender">
    <encoder><pattern>%d{HH:mm:ss.SSS} %-5level %logger{0}: %msg%n%ex{short}</pattern></encoder>
  </appender>
  <logger name="io.cartwheel" level="INFO"/>
  <!-- The conformance tests use this file too. Their clients log every connection that a killed node costs them. -->
  <logger name="io.lettuce" level="OFF"/>
  <logger name="org.redisson" level="OFF"/>
  <logger name="org.springframework" level="OFF"/>
  <logger name="redis.clients" level="OFF"/>
  <root level="WARN"><appender-ref ref="out"/></root>
</configuration>
