# One of everything, with a value in each field that is not its default. It is in the form of an export, except for the lines with "env".
tariffs:
  - name: Costs
    currency: EUR
    rates:
      - {service: outgoing, per-minute: 0.00}
  - name: Retail
    currency: EUR
    waiting: charged
    rates:
      - {service: conferencing, per-minute: 0.05}
      - {service: incoming, per-minute: 0.00}
      - service: outgoing
        prefix: "+49"
        name: Germany
        per-minute: 0.10
        first-seconds: 30
        next-seconds: 1
        connect: 0.01
        free-seconds: 2
        grace-seconds: 3
        least: 0.02
        most: 5.00
        periods: [{when: sun, per-minute: 0.00}]
        zone: Europe/Berlin
      - {service: outgoing, prefix: "+49", from: "2090-01-01T00:00:00Z", per-minute: 0.20}
      - {service: outgoing, prefix: "+49900", state: blocked}
products:
  - name: Bundle
    currency: EUR
    services: [{service: outgoing, prefix: "+43", tariff: Retail}]
carriers:
  - name: Secure / EU 100%
    address: 127.0.0.1:9
    transport: tls
    username: trunk
    password: {env: PASSWORD}
    register: true
    before: "00"
    codecs: [PCMU]
    at-once: 30
    per-second: 5
    "off": true
    sip:
      from-domain: example.net
      from-user: pilot
      identity-header: preferred
      privacy: header
      forwarded-caller-id: own
      proxy: 127.0.0.1:19
      login: other
      headers: ["X-Trunk: 7"]
      redirects: any-number
      redirect-hosts: [192.0.2.0/24]
      srtp: sdes
      tls-name: sip.example.net
      tls-wildcard: true
      tls-ca: {env: CERTIFICATE}
  - {name: Telco, address: "127.0.0.1:9", tariff: Costs}
routes:
  - {carrier: Telco}
  - {carrier: Telco, kind: emergency, country: "NO", pidf-lo: true, location-ids: true}
  - {carrier: Telco, prefix: "+43", priority: 2, weight: 3, when: "mon-fri 08:00-18:00", zone: Europe/Vienna}
call-rules:
  - {position: 5, action: trust, source: 192.0.2.0/24, transport: udp, called: "49*"}
  - {position: 10, action: digest}
push-gateways:
  - name: apple
    provider: apns
    app: net.example.phone
    url: https://push.example.net/
    secret: {env: SIGNING_SECRET}
numbers:
  - {number: "+4989123456", language: de, languages: [de, en], early-media: true}
  - {number: "+4989123457", callback: true}
people:
  - {email: noc@example.net, name: NOC, role: operator}
tokens:
  - {name: operator, role: operator}
  - name: partner
    role: reseller
    customers: [Acme, Fraud]
    expires-at: "2090-01-01T00:00:00Z"
    ceiling: {to: ["+49"], per-minute: 1.00, at-once: 0, a-day: 10.00, credit-limit: 0.00, max-call-seconds: 3600}
branding: {name: Example Voice, colour: "#112233", logo: {file: logos/operator.png}}
retention: {trace-days: 5, history-days: 6, usage-record-days: 700, voice-mail-days: -1, protection-days: 3, unauthorized-days: 2, max-unauthorized: 50}
holds:
  - {reason: Case 1, customer: Fraud}
  - {reason: Case 2, number: "+49301234567"}
customers:
  - name: Acme
    accounts:
      - {name: acme-1, tariff: Retail, credit-limit: 100.00}
      - name: acme-2
        tariff: Retail
        product: Bundle
        low-balance: 0.00
        offline-credit: 3.00
        max-participants: 9
        blocked: true
        calls: {to: ["+49", "+43"], per-minute: 0.70, at-once: 3, a-day: 11.00, from: "+49895550200"}
        max-inbound-calls: 4
        max-call-seconds: 600
        video: false
        max-video-participants: 2
        ad-hoc-conferences: false
    numbers:
      - {number: "+49895550200", forwarding: {contact: "sip:Hours@conclave", account: acme-1}}
      - {number: "+49895550201", room: Direct}
      - {number: "+49895550202", application: Greeter, shows-withheld: true}
      - {number: "+49895550203", forwarding: {contact: "sip:100@pbx.example.net", account: acme-1, trusted: [192.0.2.0/24], elsewhere: true}}
      - {number: "+49895550204", code-space: "4989123456"}
      - {number: "+49895550300..+49895550319", forwarding: {contact: "+49301234567", account: acme-1}}
    rooms:
      - {name: Direct, account: acme-1, code-space: "49895550201"}
      - name: Weekly
        account: acme-1
        host-code: {env: HOST_CODE}
        guest-code: {env: GUEST_CODE}
        code-digits: 8
        code-space: "4989123456"
        moderated: true
        max-participants: 7
        guest-role: listen-only
        lobby: true
        entry-sound: none
        exit-sound: none
        announce-count: false
        music: false
        language: de
        end-grace-seconds: 10
        lost-grace-seconds: 20
        recording: {mode: always, format: ogg, tracks: true, announce: false, retention-days: 3}
        schedule:
          start: 2089-01-03T10:00
          zone: Europe/Berlin
          length-seconds: 1800
          repeat: FREQ=WEEKLY
          until: "2089-12-31"
          except: ["2089-01-10"]
          early-seconds: 60
          warning-seconds: 0
        calls: ["+49301234567"]
        call-back: true
        keys: {"*6": mute-self}
        home-site: elsewhere
        after-cut: bridge
        video: false
        max-video-senders: 2
        interpretation: [de, fr]
        captions: "off"
        run-over: true
        alone-seconds: 600
        chat-history: true
      - {name: Weekly, account: acme-2, code-space: none}
    sip-users:
      - username: alice
        account: acme-1
        password: {env: PASSWORD}
        calls-out: false
        name: Alice Ångström
        number: "+49895550201"
        extension: "0301"
        pickup-group: sales
        record-calls: always
        voice-mail: "on"
        email: alice@example.net
        mailbox-listeners: [bob]
      - username: bob
        account: acme-1
        password-hash: {env: PASSWORD_HASH}
        extension: "302"
        pbx: true
        pbx-address: 203.0.113.77:5060;transport=tcp
        pbx-second-address: 203.0.113.78:5080
        pbx-trust-udp: true
        pbx-channels: 30
        pbx-fallback: "+491715550100"
    devices:
      - {name: Desk, sip-user: alice, vendor: yealink, time-zone: Europe/Oslo, keys: ["302", "*701=Park 1"]}
      - {name: Mobile, sip-user: alice, vendor: linphone}
    applications:
      - {name: Greeter, account: acme-1, script: {file: scripts/acme-greeter.yaml}}
      - name: Remote
        account: acme-2
        variables: {colour: blue}
        url: https://app.example.net/call
        fallback-url: https://spare.example.net/call
        status-url: https://app.example.net/status
        dialect: jambonz
        home-site: elsewhere
        phones: true
        trusted: [pbx.example.net]
        carriers: [Telco]
        refer-numbers: true
    prompts:
      - {name: custom-menu, sound: {file: sounds/acme-custom-menu.wav}}
      - {name: room-name, language: de, room: "Weekly #2", sound: {file: sounds/acme-room-name-language-de-room-weekly-2.wav}}
    groups:
      - name: Hours
        account: acme-1
        kind: hours
        hours: {zone: Europe/Berlin, times: ["mon-fri 08:00-18:00"], holidays: [Dec 25, "Easter Sunday -2 12:00-24:00 (Good Friday)"], open: Menu, closed: "+49301234567", holiday: alice}
      - name: Menu
        account: acme-1
        kind: menu
        menu: {greeting: custom-menu, choices: {"1": Queue, "2": "room:Direct", "9": Hours}, timeout-seconds: 9}
      - name: Queue
        account: acme-1
        extension: "400"
        kind: queue
        strategy: order
        members: [bob, alice]
        ring-seconds: 15
        fallback: "*99alice"
        max-wait-seconds: 120
        max-waiting: 5
        wrap-up-seconds: 10
        announce-position: true
        fallback-without-agents: true
        record-calls: true
        callback: true
    office:
      voice-mail: true
      intercom: true
      recording:
        allowed: true
        announce: false
        retention-days: 90
      ring-seconds: 17
      park-seconds: 77
      codes: {park: "*33", redial: "off"}
      speed-dials: {"10": "+49301234567"}
      emergency:
        front-desk: [alice]
        locations:
          Oslo:
            country: "NO"
            state: Oslo
            city: Oslo
            postcode: "0301"
            street: Eksempelveien
            house-number: "1"
            floor: "2"
            room: "3"
            coordinates: {latitude: 59.91, longitude: 10.75}
            location-id: site-1
            endpoint-id: "17"
            number: "49895550200"
            networks: [192.0.2.0/24]
            users: [bob]
            default: true
    callbacks:
      - number: "+491711234567"
        account: acme-1
        to: "+49301234567"
        pin: {env: PIN}
        granted: false
    call-links:
      - {to: Queue, name: Sales, until: SOON, max-calls: 4, max-calls-per-address: 0}
    contacts:
      - {name: Dora Diaz, company: Diaz & Sons, number: "+49405551234", mobile: "+491715551234"}
    blocked-callers:
      - {number: "+49900*", note: Premium rate}
    webhooks:
      - {url: "https://hooks.example.net/conclave", events: [conference.started]}
    people:
      - email: alice@example.net
        name: Alice
        role: member
        account: acme-1
        sip-user: alice
        password: {env: PASSWORD}
    tokens:
      - {name: dialler, role: account, account: acme-1}
    branding: {name: Acme Voice, colour: "#445566", logo: {file: logos/acme.png}}
    retention: {trace-days: 8, history-days: 9, usage-record-days: 800, voice-mail-days: 10}
  - name: Fraud
    domain: fraud.example.com
    blocked: true
    accounts:
      - {name: fraud, tariff: Retail}
    sip-users:
      - {username: bob@fraud.example.com}
    people:
      - {email: alice@example.net, name: Namesake, role: customer}
