Third-party software in Muster

Muster is under the Apache License 2.0; see LICENSE in the archive, or "copyright" in the Debian package.
The distribution also contains the following software, under its own licenses.

Java runtime
    OpenJDK, under the GNU General Public License 2 with the Classpath Exception. Its notices are in runtime/legal,
    and runtime/release has its version. Source: https://openjdk.org/

Native libraries
    That of RocksDB includes bzip2, LZ4, Snappy, zlib and Zstandard. That of Conscrypt includes BoringSSL.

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
