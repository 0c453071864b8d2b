# Rings a SIP user, and takes a message if nobody answers. The message goes to the user's
# mailbox, is among the recordings in the portal, and is sent by mail.
variables:
  user: alice   # who is rung first; empty: nobody is
  rings: 20     # for so many seconds
  mail: ""      # the address of one of the customer's people; empty: no mail is sent
  greeting: Nobody can take your call now. Please leave a message after the tone.

hooks:
  /:
    - verb: dial
      unless: {user: ""}
      target: [{type: user, name: "${user}"}]
      timeout: ${rings}
      answerOnBridge: true
      actionHook: /rung
    - {verb: redirect, actionHook: /message}

  /rung:
    - {verb: hangup, if: {dial_call_status: completed}}
    - {verb: redirect, actionHook: /message}

  /message:
    - {verb: say, text: "${greeting}"}
    - {verb: voicemail, mailbox: "${user}", mail: "${mail}", maxLength: 120, finishOnKey: "#"}
    - {verb: say, text: Thank you. Goodbye.}
