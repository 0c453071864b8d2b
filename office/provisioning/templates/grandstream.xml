<?xml version="1.0" encoding="UTF-8"?>
<gs_provision version="1">
  {{- /* Version 2 has names in place of P-values, whose numbers for keys differ between models. */}}
  {{- $tls := eq .Server.Transport "tls"}}
  <config version="2">
    <item name="account.1.enable">Yes</item>
    <item name="account.1.name">{{.Label}}</item>
    <item name="account.1.sip.userid">{{.User}}</item>
    <item name="account.1.sip.subscriber.name">{{.Name}}</item>
    <item name="account.1.sip.subscriber.userid">{{.Login}}</item>
    <item name="account.1.sip.subscriber.password">{{.Password}}</item>
    <item name="account.1.sip.server.1.address">{{.Domain}}</item>
    <item name="account.1.sip.outboundProxy.1.address">{{.Server}}</item>
    <item name="account.1.sip.outboundProxy.2.address">{{with .Backup}}{{.}}{{end}}</item>
    <item name="account.1.sip.transport">{{if $tls}}TlsOrTcp{{else if eq .Server.Transport "tcp"}}TCP{{else}}UDP{{end}}</item>
    <item name="account.1.sip.uriSchemeWhenUsingTls">sip</item>
    <item name="account.1.audio.srtpMode">{{if $tls}}EnabledAndForced{{else}}Disabled{{end}}</item>
    <item name="account.1.network.natTraversal">KeepAlive</item>
    <item name="account.1.sip.voicemail.number">{{.VoiceMail}}</item>
    <item name="account.1.sip.subscribe.forMwi">Yes</item>
    <item name="account.1.sip.blf.callPickup.prefix">{{.Pickup}}</item>
    {{- block "phonebook" .}}
    <item name="phonebook.download.mode">EnabledUseHTTPS</item>
    <item name="phonebook.download.server">{{.HostAndPath}}</item>
    <item name="phonebook.download.interval">120</item>
    <item name="phonebook.download.removeEditedEntries">No</item>
    {{- end}}
    {{- with .Zone}}
    <item name="dateTime.timezone">customize</item>
    <item name="dateTime.timezone.custom">{{.POSIX}}</item>
    {{- end}}
    {{- block "keys" .}}{{range $i, $_ := .Keys}}{{$key := add $i 2}}
    <item name="pks.vpk.{{$key}}.keyMode">{{if .Target}}BLF{{else}}None{{end}}</item>
    <item name="pks.vpk.{{$key}}.account">Account1</item>
    <item name="pks.vpk.{{$key}}.value">{{.Target}}</item>
    <item name="pks.vpk.{{$key}}.description">{{.Label}}</item>
    {{- end}}{{end}}
    {{- block "extra" .}}{{end}}
  </config>
</gs_provision>
