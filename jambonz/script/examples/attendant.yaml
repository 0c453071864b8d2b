# Offers a menu during office hours, and takes a message at other times.
variables:
  company: Example Limited
  zone: Europe/London
  hours: Mon-Fri 09:00-17:00, Sat 10:00-13:00
  holidays: 01-01, 12-25, 12-26   # or with their year: 2027-03-26
  sales: alice                    # SIP users
  support: bob
  reception: carol
  mail: ""                        # gets messages: one of the customer's people

hooks:
  /:
    - {verb: say, text: "Welcome to ${company}."}
    - {verb: redirect, actionHook: /closed, if: {time: "${holidays}"}}
    - {verb: redirect, actionHook: /closed, unless: {time: "${hours}"}}
    - {verb: redirect, actionHook: /menu}

  /menu:
    - verb: gather
      say: {text: "For sales, press 1. For support, press 2. For anything else, please hold."}
      numDigits: 1
      timeout: 5
      actionHook: /chosen

  /chosen:
    - verb: dial
      if: {digits: 1}
      target: [{type: user, name: "${sales}"}]
      timeout: 25
      actionHook: /rung
    - verb: dial
      if: {digits: 2}
      target: [{type: user, name: "${support}"}]
      timeout: 25
      actionHook: /rung
    - verb: dial
      if: {reason: timeout}
      target: [{type: user, name: "${reception}"}]
      timeout: 25
      actionHook: /rung
    - {verb: say, text: That key is not in the menu.}
    - {verb: redirect, actionHook: /menu}

  /rung:
    - {verb: hangup, if: {dial_call_status: completed}}
    - {verb: say, text: Nobody can take your call now.}
    - {verb: redirect, actionHook: /message}

  /closed:
    - {verb: say, text: We are closed now.}
    - {verb: redirect, actionHook: /message}

  /message:
    - {verb: say, text: Please leave a message after the tone.}
    - {verb: voicemail, mail: "${mail}"}
    - {verb: say, text: Thank you. Goodbye.}
