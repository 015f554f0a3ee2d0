<project xmlns="http://maven.apache.org/POM/4.0.0">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>org.springframework.boot</groupId>
    <artifactId>spring-boot-starter-parent</artifactId>
    <version>4.2.1</version>
    <relativePath/>
  </parent>
  <groupId>example</groupId>
  <artifactId>invoices</artifactId>
  <version>1</version>

  <properties>
    <java.version>25</java.version>
    <chronik.group>io.chronik</chronik.group>
    <chronik.version>0.9.0</chronik.version>
    <!-- What `npm run release` has built. -->
    <chronik.repository>${project.baseUri}../../release/maven</chronik.repository>
  </properties>

  <repositories>
    <repository>
      <id>chronik</id>
      <url>${chronik.repository}</url>
    </repository>
  </repositories>

  <dependencies>
    <dependency>
      <groupId>org.springframework.boot</groupId>
      <artifactId>spring-boot-starter-kafka</artifactId>
    </dependency>
    <dependency>
      <groupId>org.springframework.boot</groupId>
      <artifactId>spring-boot-starter-test</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>${chronik.group}</groupId>
      <artifactId>chronik-junit</artifactId>
      <version>${chronik.version}</version>
      <scope>test</scope>
    </dependency>
  </dependencies>
</project>
