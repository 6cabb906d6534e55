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
  <artifactId>deploy</artifactId>
  <description>Main, settings, launcher</description>

  <dependencies>
    <dependency><groupId>io.cartwheel</groupId><artifactId>protocol-resp</artifactId></dependency>
    <dependency><groupId>io.cartwheel</groupId><artifactId>cluster</artifactId></dependency>
    <dependency><groupId>io.cartwheel</groupId><artifactId>storage</artifactId></dependency>
    <dependency><groupId>info.picocli</groupId><artifactId>picocli</artifactId></dependency>
    <dependency><groupId>com.dynatrace.hash4j</groupId><artifactId>hash4j</artifactId></dependency>
    <dependency><groupId>com.typesafe</groupId><artifactId>config</artifactId></dependency>
    <dependency><groupId>io.dropwizard.metrics</groupId><artifactId>metrics-core</artifactId></dependency>
    <dependency><groupId>org.hdrhistogram</groupId><artifactId>HdrHistogram</artifactId></dependency>
    <dependency>
      <groupId>io.netty</groupId><artifactId>netty-codec-http</artifactId>
      <exclusions>
        <exclusion><groupId>io.netty</groupId><artifactId>netty-codec-compression</artifactId></exclusion>
      </exclusions>
    </dependency>
    <dependency>
      <groupId>io.prometheus</groupId><artifactId>prometheus-metrics-instrumentation-jvm</artifactId>
      <exclusions>
        <!-- Four jars for exemplars, which need tracing. -->
        <exclusion><groupId>io.prometheus</groupId><artifactId>prometheus-metrics-tracer-initializer</artifactId></exclusion>
      </exclusions>
    </dependency>
    <dependency><groupId>io.prometheus</groupId><artifactId>prometheus-metrics-exposition-textformats</artifactId></dependency>
    <!-- Reads private keys in all forms of PEM. -->
    <dependency><groupId>org.bouncycastle</groupId><artifactId>bcpkix-jdk18on</artifactId></dependency>
    <!-- Makes the throw-away CA of cartwheel local. -->
    <dependency><groupId>io.netty</groupId><artifactId>netty-pkitesting</artifactId></dependency>
    <!-- Backups in S3, over the JDK's HTTP client: the SDK's default clients bring another Netty and Apache HttpClient. -->
    <dependency><groupId>software.amazon.awssdk</groupId><artifactId>url-connection-client</artifactId></dependency>
    <dependency>
      <groupId>software.amazon.awssdk</groupId><artifactId>s3</artifactId>
      <exclusions>
        <exclusion><groupId>software.amazon.awssdk</groupId><artifactId>netty-nio-client</artifactId></exclusion>
        <exclusion><groupId>software.amazon.awssdk</groupId><artifactId>apache5-client</artifactId></exclusion>
      </exclusions>
    </dependency>
    <!-- Credentials from a role or from a Kubernetes service account. -->
    <dependency>
      <groupId>software.amazon.awssdk</groupId><artifactId>sts</artifactId><scope>runtime</scope>
      <exclusions>
        <exclusion><groupId>software.amazon.awssdk</groupId><artifactId>netty-nio-client</artifactId></exclusion>
        <exclusion><groupId>software.amazon.awssdk</groupId><artifactId>apache5-client</artifactId></exclusion>
      </exclusions>
    </dependency>
    <dependency><groupId>com.google.code.gson</groupId><artifactId>gson</artifactId></dependency>
    <dependency><groupId>org.webjars.npm</groupId><artifactId>uplot</artifactId><scope>runtime</scope></dependency>
    <dependency><groupId>org.slf4j</groupId><artifactId>slf4j-api</artifactId></dependency>
    <dependency><groupId>ch.qos.logback</groupId><artifactId>logback-classic</artifactId></dependency>
  </dependencies>

  <build>
    <resources>
      <resource>
        <directory>src/main/resources</directory>
        <filtering>true</filtering>
        <includes><include>**/version.properties</include></includes>
      </resource>
      <resource>
        <directory>src/main/resources</directory>
        <excludes><exclude>**/version.properties</exclude></excludes>
      </resource>
    </resources>
    <plugins>
      <plugin>
        <artifactId>maven-jar-plugin</artifactId>
        <!-- Beside what it needs, so that one directory is the whole class path. -->
        <configuration><outputDirectory>${project.build.directory}/lib</outputDirectory></configuration>
      </plugin>
      <plugin>
        <artifactId>maven-dependency-plugin</artifactId>
        <executions>
          <execution>
            <id>lib</id>
            <phase>package</phase>
            <goals><goal>copy-dependencies</goal></goals>
            <configuration>
              <includeScope>runtime</includeScope>
              <outputDirectory>${project.build.directory}/lib</outputDirectory>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <artifactId>maven-antrun-plugin</artifactId>
        <executions>
          <execution>
            <!-- Sets git.commit for version.properties; it is empty without Git or outside a checkout. -->
            <id>commit</id>
            <phase>generate-resources</phase>
            <goals><goal>run</goal></goals>
            <configuration>
              <exportAntProperties>true</exportAntProperties>
              <target>
                <!-- Through env, because Ant logs a missing program as an error. -->
                <exec executable="env" dir="${project.basedir}/.." outputproperty="git.commit" errorproperty="git.error"
                      failifexecutionfails="false">
                  <arg line="git --git-dir=.git describe --always --dirty --abbrev=12 --exclude=*"/>
                </exec>
                <property name="git.commit" value=""/>
              </target>
            </configuration>
          </execution>
          <execution>
            <!-- By it the launcher knows whether anything is newer than the build. -->
            <id>stamp</id>
            <phase>package</phase>
            <goals><goal>run</goal></goals>
            <configuration>
              <target>
                <!-- A jar that an earlier build has left would shadow its new version. -->
                <pathconvert property="current.jars" refid="maven.runtime.classpath" pathsep=",">
                  <flattenmapper/>
                </pathconvert>
                <delete>
                  <fileset dir="${project.build.directory}/lib" includes="*.jar"
                           excludes="${current.jars},${project.build.finalName}.jar"/>
                </delete>
                <touch file="${project.build.directory}/lib/.built"/>
              </target>
            </configuration>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>

  <profiles>
    <!-- For deploy/bin/package. -->
    <profile>
      <id>dist</id>
      <properties><dist>${project.build.directory}/dist</dist></properties>
      <build>
        <plugins>
          <plugin>
            <artifactId>maven-dependency-plugin</artifactId>
            <executions>
              <execution>
                <id>dist-dependencies</id>
                <phase>package</phase>
                <goals><goal>copy-dependencies</goal></goals>
                <configuration>
                  <includeScope>runtime</includeScope>
                  <outputDirectory>${dist}/cartwheel/lib</outputDirectory>
                </configuration>
              </execution>
            </executions>
          </plugin>
          <plugin>
            <artifactId>maven-antrun-plugin</artifactId>
            <executions>
              <execution>
                <id>dist-jar</id>
                <phase>package</phase>
                <goals><goal>run</goal></goals>
                <configuration>
                  <target>
                    <copy file="${project.build.directory}/lib/${project.build.finalName}.jar" todir="${dist}/cartwheel/lib"/>
                  </target>
                </configuration>
              </execution>
            </executions>
          </plugin>
          <plugin>
            <groupId>org.cyclonedx</groupId>
            <artifactId>cyclonedx-maven-plugin</artifactId>
            <executions>
              <execution>
                <phase>package</phase>
                <goals><goal>makeBom</goal></goals>
                <configuration>
                  <projectType>application</projectType>
                  <includeProvidedScope>false</includeProvidedScope>
                  <includeLicenseText>true</includeLicenseText>
                  <outputDirectory>${dist}</outputDirectory>
                  <skipAttach>true</skipAttach>
                </configuration>
              </execution>
            </executions>
          </plugin>
        </plugins>
      </build>
    </profile>
  </profiles>
</project>
