# What is in the package; deploy/debian/build makes ${FILES} and packs it.
name: conclave
arch: ${ARCH}
version: ${VERSION}
release: ${REVISION}
section: comm
priority: optional
maintainer: The Conclave authors <packages@conclave-voice.example>
homepage: https://github.com/conclave-voice/conclave
license: Apache-2.0
description: |
  Voice conferencing for carriers
  Callers dial an access number, enter an access code and talk with the others
  in the room, by any SIP gateway or phone. One node runs alone; many make a
  cluster over several sites that survives the failure of a node or a site.
depends: [adduser, libc6]
# What keeps the time, by which calls are charged; and codecs that are libraries: see conclave codecs.
# Public authorities, for HTTPS to webhooks and storage.
recommends: [chrony | time-daemon, libopus0, libspeex1, ca-certificates]
suggests: [ffmpeg, libavcodec59 | libavcodec60 | libavcodec61, postgresql-client, awscli, curl]

contents:
  - {src: "${FILES}/conclave", dst: /usr/bin/conclave, file_info: {mode: 0755}, expand: true}
  - {src: deploy/debian/conclave.service, dst: /lib/systemd/system/conclave.service, file_info: {mode: 0644}}
  - {src: deploy/debian/service-addresses.conf, dst: /usr/share/conclave/service-addresses.conf, file_info: {mode: 0644}}
  - {src: deploy/nginx/conclave.conf, dst: /usr/share/conclave/nginx.conf, file_info: {mode: 0644}}
  - {src: deploy/hooks/service-hook-aws, dst: /usr/lib/conclave/service-hook-aws, file_info: {mode: 0755}}
  - {src: deploy/debian/sysctl.conf, dst: /usr/lib/sysctl.d/60-conclave.conf, file_info: {mode: 0644}}
  # postinst copies it to /etc/conclave. It is no conffile: each node edits it and each release has new keys, so dpkg would stop every
  # upgrade with a question.
  - {src: "${FILES}/node.yaml", dst: /usr/share/conclave/node.yaml, file_info: {mode: 0644}, expand: true}
  - {dst: /etc/conclave, type: dir, file_info: {mode: 0755}}
  - {src: "${FILES}/man1/*", dst: /usr/share/man/man1/, file_info: {mode: 0644}, expand: true}
  - {src: "${FILES}/completion.bash", dst: /usr/share/bash-completion/completions/conclave, file_info: {mode: 0644}, expand: true}
  - {src: "${FILES}/completion.zsh", dst: /usr/share/zsh/vendor-completions/_conclave, file_info: {mode: 0644}, expand: true}
  - {src: "${FILES}/completion.fish", dst: /usr/share/fish/vendor_completions.d/conclave.fish, file_info: {mode: 0644}, expand: true}
  - {src: LICENSE, dst: /usr/share/doc/conclave/copyright, file_info: {mode: 0644}}

scripts:
  postinstall: deploy/debian/postinst
  preremove: deploy/debian/prerm
  postremove: deploy/debian/postrm
