Third-party software in Muster

Muster is under the Apache License 2.0; see LICENSE in the archive, or "copyright" in the Debian package.
The distribution also contains the following software, under its own licenses.

Java runtime
    OpenJDK, under the GNU General Public License 2 with the Classpath Exception. Its notices are in runtime/legal,
    and runtime/release has its version. Source: https://openjdk.org/

Native libraries
    That of RocksDB includes bzip2, LZ4, Snappy, xxHash, zlib, Zstandard and parts of LevelDB.
    That of Conscrypt includes BoringSSL (Apache License 2.0).

Locale
    lib/locale has the C.UTF-8 locale data of the GNU C Library (LGPL 2.1 or later). Source: https://www.gnu.org/software/libc/

Rendered manual
    mdBook's scripts and styles (Mozilla Public License 2.0) with clipboard.js, elasticlunr.js and mark.js (MIT),
    highlight.js (BSD 3-Clause), and icons of Font Awesome Free (CC BY 4.0). The fonts' licenses are in manual/fonts.

Container image
    A shell and system libraries from Debian. Their notices are in /usr/share/doc.

Java libraries
    The directory "licenses" has the license and notice files that these libraries contain.
<#list dependencyMap as entry>
<#assign library = entry.getKey()>

    ${library.groupId}:${library.artifactId}:${library.version}
        ${entry.getValue()?join("; ")}
<#list library.licenses as license><#if license.url??>
        ${license.url}
</#if></#list>
<#if library.url??>
        ${library.url}
</#if>
</#list>
<#-- The build unpacks the standard texts from the license plugin's jar. -->
<#macro notice software text holders>

======== ${software}

<#assign copyright = {"years": "YEARS", "holder": holders} organizationName = "copyright holder">
<#local terms><#include "target/license-texts/META-INF/licenses/${text}/license.txt.ftl"></#local>
${terms?replace("YEARS, ", "")?trim}
</#macro>

Notices of the software that contains no license file
<@notice "com.auth0:java-jwt" "mit" "2025 Auth0, Inc."/>
<@notice "com.github.hypfvieh:dbus-java-core" "mit" "2017 David M."/>
<@notice "com.github.marianobarrios:tls-channel" "mit" "2015-2021 all contributors"/>
<@notice "com.google.protobuf:protobuf-java, com.google.protobuf:protobuf-java-util" "bsd_3" "2008 Google Inc."/>
<@notice "com.samskivert:jmustache" "bsd_3" "2010 Michael Bayne"/>
<@notice "org.pcollections:pcollections" "mit" "2015 The pcollections Authors"/>
<@notice "LevelDB" "bsd_3" "2011 The LevelDB Authors"/>
<@notice "LZ4, xxHash" "bsd_2" "2011-2020 Yann Collet"/>
<@notice "Snappy" "bsd_3" "2011 Google Inc."/>
<@notice "Zstandard" "bsd_3" "Meta Platforms, Inc. and affiliates"/>
<@notice "clipboard.js" "mit" "Zeno Rocha"/>
<@notice "elasticlunr.js" "mit" "2017 Oliver Nightingale and Wei Song"/>
<@notice "highlight.js" "bsd_3" "2006-2020 Ivan Sagalaev"/>
<@notice "mark.js" "mit" "2014-2018 Julian K\x00FChnel"/>

======== jakarta.servlet:jakarta.servlet-api

<#include "target/license-texts/META-INF/licenses/epl_only_v2/license.txt" parse=false>
