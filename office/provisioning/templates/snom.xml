<?xml version="1.0" encoding="utf-8"?>
<settings>
  {{- /* The second server is a second identity, to which the first fails over. */}}
  <phone-settings e="2">
    {{- range $i, $_ := .Servers}}{{$n := add $i 1}}
    <user_active idx="{{$n}}" perm="R">on</user_active>
    <user_realname idx="{{$n}}" perm="R">{{$.Name}}</user_realname>
    <user_name idx="{{$n}}" perm="R">{{$.User}}</user_name>
    <user_host idx="{{$n}}" perm="R">{{$.Domain}}</user_host>
    <user_pname idx="{{$n}}" perm="R">{{$.Login}}</user_pname>
    <user_pass idx="{{$n}}" perm="R">{{$.Password}}</user_pass>
    <user_outbound idx="{{$n}}" perm="R">{{.}};transport={{.Transport}}</user_outbound>
    <user_srtp idx="{{$n}}" perm="R">{{if eq .Transport "tls"}}on{{else}}off{{end}}</user_srtp>
    <user_savp idx="{{$n}}" perm="R">{{if eq .Transport "tls"}}mandatory{{else}}off{{end}}</user_savp>
    <user_mailbox idx="{{$n}}" perm="R">{{$.VoiceMail}}</user_mailbox>
    {{- end}}
    {{- if not .Backup}}
    <user_active idx="2" perm="R">off</user_active>
    {{- end}}
    <user_failover_identity idx="1" perm="R">{{if .Backup}}2{{else}}none{{end}}</user_failover_identity>
    <settings_refresh_timer perm="R">86400</settings_refresh_timer>
    {{- with .Zone}}
    <timezone perm="R"></timezone>
    <utc_offset perm="R">{{.Offset}}</utc_offset>
    <dst perm="R">{{if .Saving}}{{.Saving}} {{template "transition" .Start}} {{template "transition" .End}}{{end}}</dst>
    {{- end}}
    {{- block "extra" .}}{{end}}
  </phone-settings>
  <functionKeys e="2">
    {{- block "keys" .}}{{range $i, $_ := .Keys}}
    <fkey idx="{{add $i 1}}" context="active" label="{{.Label}}" perm="R">
      {{- if .Target}}blf {{.Target}}{{with .Pickup}}|{{.}}{{end}}{{else}}line{{end -}}
    </fkey>
    {{- end}}{{end}}
  </functionKeys>
  {{- /* Only a complete directory makes the phone drop the contacts that were removed. */}}
  {{- block "phonebook" .}}
  <tbook e="2" complete="true">
    {{- $index := 0}}{{range $entry := .PhoneBook}}{{range .Numbers}}
    <item context="active" type="none" index="{{$index}}">{{$index = add $index 1}}
      <name>{{$entry.Name}}</name>
      <number>{{.}}</number>
      <number_type>{{if eq . $entry.Mobile}}mobile{{else}}business{{end}}</number_type>
    </item>
    {{- end}}{{end}}
  </tbook>
  {{- end}}
</settings>
{{- define "transition"}}{{printf "%02d.%02d.%02d %02d:%02d:00" .Month .Week .Weekday .Hour .Minute}}{{end}}
