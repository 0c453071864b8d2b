<?xml version="1.0" encoding="UTF-8"?>
<config xmlns="http://www.linphone.org/xsds/lpconfig.xsd">
  <section name="sip">
    <entry name="default_proxy" overwrite="true">0</entry>
    <entry name="media_encryption" overwrite="true">{{if eq .Server.Transport "tls"}}srtp{{else}}none{{end}}</entry>
    <entry name="rls_uri" overwrite="true"></entry>
  </section>
  {{- /* While its first server is down, Linphone would answer an offer of IPv4 with an IPv6 address, and have no audio. */}}
  <section name="rtp">
    <entry name="prefer_ipv6" overwrite="true">0</entry>
  </section>
  <section name="auth_info_0">
    <entry name="username" overwrite="true">{{.User}}</entry>
    <entry name="userid" overwrite="true">{{.Login}}</entry>
    <entry name="passwd" overwrite="true">{{.Password}}</entry>
    {{- /* Linphone saves a hash in place of the password, and would prefer that of an earlier URL. */}}
    <entry name="ha1" overwrite="true"></entry>
    <entry name="realm" overwrite="true">{{.Realm}}</entry>
    <entry name="domain" overwrite="true">{{.Domain}}</entry>
  </section>
  {{- /* An account has one server, so the second server is a second account. */}}
  {{- range $i, $_ := .Servers}}
  <section name="proxy_{{$i}}">
    <entry name="reg_identity" overwrite="true">{{$.Address}}</entry>
    <entry name="reg_proxy" overwrite="true">&lt;sip:{{.}};transport={{.Transport}}&gt;</entry>
    <entry name="reg_route" overwrite="true">&lt;sip:{{.}};transport={{.Transport}};lr&gt;</entry>
    <entry name="reg_sendregister" overwrite="true">1</entry>
    <entry name="reg_expires" overwrite="true">600</entry>
    <entry name="realm" overwrite="true">{{$.Realm}}</entry>
    <entry name="voicemail_uri" overwrite="true">{{with $.VoiceMail}}sip:{{.}}@{{$.Domain}}{{end}}</entry>
  </section>
  {{- end}}
  {{- block "phonebook" .}}
  <section name="misc">
    <entry name="contacts-vcard-list" overwrite="true">{{.URL}}/phonebook.vcf</entry>
  </section>
  {{- end}}
  {{- block "extra" .}}{{end}}
</config>
