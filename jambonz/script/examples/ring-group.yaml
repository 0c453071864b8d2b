# Rings several telephones at once. If none answers, it calls a mobile phone, whose user
# takes the call by a key: so its mailbox never does.
variables:
  first: alice   # SIP users; for more, add lines to target below
  second: bob
  rings: 20      # seconds
  mobile: ""     # a number such as +49 171 1234567; empty: none is called

hooks:
  /:
    - verb: dial
      target:
        - {type: user, name: "${first}"}
        - {type: user, name: "${second}"}
      timeout: ${rings}
      answerOnBridge: true
      actionHook: /group-rung

  /group-rung:
    - {verb: hangup, if: {dial_call_status: completed}}
    - verb: dial
      unless: {mobile: ""}
      target: [{type: phone, number: "${mobile}"}]
      timeout: 40
      answerOnBridge: true
      confirmHook: /confirm
      actionHook: /mobile-rung
    - {verb: redirect, actionHook: /nobody}

  /confirm:
    - verb: gather
      say: {text: "A call for your group. To take it, press 1."}
      numDigits: 1
      timeout: 8
      actionHook: /confirmed

  /confirmed:
    - {verb: hangup, unless: {digits: 1}}

  /mobile-rung:
    - {verb: hangup, if: {dial_call_status: completed}}

  /nobody:
    - {verb: say, text: Nobody can take your call now. Please try again later.}
