<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.cartwheel</groupId>
    <artifactId>cartwheel</artifactId>
    <version>1.7.0</version>
  </parent>
  <artifactId>conformance-tests</artifactId>
  <description>Black box: real clients, real processes, real faults</description>

  <dependencies>
    <dependency><groupId>io.cartwheel</groupId><artifactId>deploy</artifactId><scope>test</scope></dependency>
    <dependency><groupId>io.cartwheel</groupId><artifactId>cluster</artifactId><type>test-jar</type><scope>test</scope></dependency>
    <dependency><groupId>io.cartwheel</groupId><artifactId>protocol-resp</artifactId><type>test-jar</type><scope>test</scope></dependency>
    <dependency><groupId>org.junit.platform</groupId><artifactId>junit-platform-launcher</artifactId><scope>test</scope></dependency>
    <dependency><groupId>org.apache.commons</groupId><artifactId>commons-rng-sampling</artifactId><scope>test</scope></dependency>
    <dependency><groupId>org.knowm.xchart</groupId><artifactId>xchart</artifactId><scope>test</scope></dependency>
    <dependency><groupId>io.lettuce</groupId><artifactId>lettuce-core</artifactId><scope>test</scope></dependency>
    <dependency><groupId>redis.clients</groupId><artifactId>jedis</artifactId><scope>test</scope></dependency>
    <dependency><groupId>org.redisson</groupId><artifactId>redisson</artifactId><scope>test</scope></dependency>
    <dependency><groupId>org.springframework.data</groupId><artifactId>spring-data-redis</artifactId><scope>test</scope></dependency>
    <dependency><groupId>org.springframework.session</groupId><artifactId>spring-session-data-redis</artifactId><scope>test</scope></dependency>
    <dependency><groupId>org.seleniumhq.selenium</groupId><artifactId>selenium-chrome-driver</artifactId><scope>test</scope></dependency>
    <dependency><groupId>com.code-intelligence</groupId><artifactId>jazzer</artifactId><scope>test</scope></dependency>
    <dependency><groupId>com.google.code.gson</groupId><artifactId>gson</artifactId><scope>test</scope></dependency>
    <dependency><groupId>org.yaml</groupId><artifactId>snakeyaml</artifactId><scope>test</scope></dependency>
    <!-- Only its models, which validate what the Helm chart renders. -->
    <dependency>
      <groupId>io.kubernetes</groupId><artifactId>client-java-api</artifactId><scope>test</scope>
      <exclusions>
        <exclusion><groupId>*</groupId><artifactId>*</artifactId></exclusion>
      </exclusions>
    </dependency>
    <dependency><groupId>ch.qos.logback</groupId><artifactId>logback-classic</artifactId><scope>test</scope></dependency>
    <dependency><groupId>org.openjdk.jmh</groupId><artifactId>jmh-generator-annprocess</artifactId><scope>test</scope></dependency>
  </dependencies>

</project>
