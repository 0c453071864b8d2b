# yaml-language-server: $schema=../conclave.schema.json
#
# A small carrier: two trunks, its prices, a dial-in number, and a customer with a room.
#
#   export TRUNK_PASSWORD=...
#   conclave diff examples/carrier
#   conclave apply examples/carrier

tariffs:
  - name: Business
    currency: EUR
    rates: {file: rates/business.csv}

carriers:
  - name: Main Trunk
    address: 192.0.2.10:5060
    username: conclave
    password: {env: TRUNK_PASSWORD}
  - name: Backup Trunk
    address: 198.51.100.10:5060

routes:
  - carrier: Main Trunk
  - carrier: Backup Trunk
    priority: 1 # is tried after priority 0
  - carrier: Main Trunk
    kind: emergency
    country: DE

call-rules:
  - position: 110
    action: trust
    source: 192.0.2.10/32
  - position: 120
    action: trust
    source: 198.51.100.10/32
  - position: 190 # phones authenticate
    action: digest

numbers:
  - number: +49 89 5550100 # callers enter a room's code

customers:
  - name: Globex
    accounts:
      - name: globex
        tariff: Business
        credit-limit: 100.00
    rooms:
      - name: Board # it gets random codes: conclave rooms show Board
        code-space: +49 89 5550100
        moderated: true
