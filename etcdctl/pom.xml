<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <parent>
    <groupId>io.muster</groupId>
    <artifactId>muster</artifactId>
    <version>0.5.0-SNAPSHOT</version>
  </parent>

  <artifactId>etcdctl</artifactId>
  <description>The command line for the v2 and v3 APIs.</description>

  <dependencies>
    <dependency>
      <groupId>io.muster</groupId>
      <artifactId>client</artifactId>
    </dependency>
    <dependency>
      <groupId>io.muster</groupId>
      <artifactId>common</artifactId>
    </dependency>
    <dependency>
      <groupId>io.muster</groupId>
      <artifactId>keyspace</artifactId>
    </dependency>
    <!-- v3 commands only -->
    <dependency>
      <groupId>io.muster</groupId>
      <artifactId>grpc</artifactId>
    </dependency>
    <dependency>
      <groupId>io.muster</groupId>
      <artifactId>traffic</artifactId>
    </dependency>
    <!-- offline commands only -->
    <dependency>
      <groupId>io.muster</groupId>
      <artifactId>offline</artifactId>
    </dependency>
    <dependency>
      <groupId>io.muster</groupId>
      <artifactId>backup</artifactId>
    </dependency>
    <dependency>
      <groupId>com.fasterxml.jackson.core</groupId>
      <artifactId>jackson-core</artifactId>
    </dependency>
    <dependency>
      <groupId>org.yaml</groupId>
      <artifactId>snakeyaml</artifactId>
    </dependency>
    <dependency>
      <groupId>io.muster</groupId>
      <artifactId>keyspace</artifactId>
      <type>test-jar</type>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>io.muster</groupId>
      <artifactId>common</artifactId>
      <type>test-jar</type>
      <scope>test</scope>
    </dependency>
    <!-- the tests start real members -->
    <dependency>
      <groupId>io.muster</groupId>
      <artifactId>keyspace-server</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>io.muster</groupId>
      <artifactId>embedded</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>io.muster</groupId>
      <artifactId>embedded</artifactId>
      <type>test-jar</type>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>io.grpc</groupId>
      <artifactId>grpc-protobuf-lite</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>io.grpc</groupId>
      <artifactId>grpc-stub</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>io.grpc</groupId>
      <artifactId>grpc-netty</artifactId>
      <scope>test</scope>
    </dependency>
  </dependencies>
</project>
