<!-- SPDX-License-Identifier: GPL-3.0-or-later -->
<!-- The jars of the server or of its shell, from Maven Central. The Dockerfile names the program and pins its version. -->
<project xmlns="http://maven.apache.org/POM/4.0.0">
  <modelVersion>4.0.0</modelVersion>
  <groupId>novacorrente</groupId>
  <artifactId>neo4j-image</artifactId>
  <version>1</version>
  <packaging>pom</packaging>
  <dependencies>
    <dependency>
      <groupId>org.neo4j</groupId>
      <artifactId>${program}</artifactId>
      <version>${neo4j.version}</version>
    </dependency>
  </dependencies>
</project>
