# yaml-language-server: $schema=../conclave.schema.json
#
# A company's phone system, at the carrier of the other example.
#
#   export ANNA_PASSWORD=...
#   conclave apply examples/office --show-secrets

customers:
  - name: Initech
    accounts:
      - name: initech
        tariff: Business
        credit-limit: 200.00
        calls:
          to: [+49, +43]
          from: +49 89 5550200

    numbers:
      - number: +49 89 5550200
        forwarding: {contact: sip:Reception@conclave}
      - number: +49 89 5550201
        forwarding: {contact: sip:anna@conclave}
      - number: +49 89 5550210..29 # a block, whose numbers are not given out yet
        forwarding: {contact: sip:Reception@conclave}

    sip-users:
      - username: anna
        password: {env: ANNA_PASSWORD}
        name: Anna Example
        extension: 201
        number: +49 89 5550201
      - username: ben # the node generates a password
        name: Ben Example
        extension: 202

    groups:
      - name: Reception
        kind: hours
        hours:
          zone: Europe/Berlin
          times: [mon-fri 08:00-18:00]
          open: Sales
          closed: "*99anna" # her voice mail
      - name: Sales
        extension: 300
        members: [anna, ben]
        fallback: "*99anna"

    office:
      voice-mail: true
      emergency:
        front-desk: [anna]
        locations:
          Head office:
            country: DE
            city: München
            postcode: 80331
            street: Beispielstraße
            house-number: 1
            number: +49 89 5550200
            default: true

    people:
      - email: anna@initech.example
        name: Anna Example
        role: customer # manages the company in the portal
