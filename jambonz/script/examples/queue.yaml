# Callers wait for an agent, or keep their place and are called back. Agents are SIP users
# of the account: make this the application for its phones, and have them dial the word below.
variables:
  queue: support
  agents: agent   # what agents dial. Anybody who can dial it takes callers: let it be no access number
  patience: 900   # seconds after which a caller leaves a message
  mail: ""        # gets messages: one of the customer's people

hooks:
  /:
    - {verb: redirect, actionHook: /agent, if: {to: "${agents}"}}
    - {verb: say, text: Thank you for calling.}
    - verb: enqueue
      name: ${queue}
      timeout: ${patience}
      waitHook: /waiting
      actionHook: /left

  # Asked again and again while the caller waits. Music fills the time in between.
  /waiting:
    - verb: gather
      say: {text: "You are number ${queue_place} in the queue. To keep your place and be called back, press 1."}
      numDigits: 1
      timeout: 3
      actionHook: /pressed

  /pressed:
    - {verb: callback, if: {digits: 1}}

  /left:
    - {verb: say, if: {queue_result: callback}, text: We will call you when it is your turn. Goodbye.}
    - {verb: hangup, unless: {queue_result: timeout}}
    - {verb: say, text: Nobody is free. Please leave a message after the tone.}
    - {verb: voicemail, mail: "${mail}"}

  # An agent stays on the line, and gets one caller after the other.
  /agent:
    - {verb: say, text: Waiting for a caller.}
    - {verb: dequeue, name: "${queue}", timeout: 600, beep: true}
    - {verb: redirect, actionHook: /agent}
