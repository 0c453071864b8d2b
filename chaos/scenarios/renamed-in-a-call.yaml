shows: Users are renamed during their calls, and hang up before their phones restart. No lamp stays lit.
sites: {a: 1, b: 1}
wan: delay 20ms
users:
  endpoints:
    ann: acme at b-1 via tls
    bob: acme at a-1
    cat: brio at b-1 via tls
    dan: brio at a-1
    eve: cato at b-1 via tcp
    fay: cato at a-1
  episodes:
    - at 1s: ann dials bob, bob answers, operator renames ann, bob parks, ann hangs up
    - at 1s: cat dials dan, dan answers, operator renames cat, dan parks, cat hangs up
    - at 1s: eve dials fay, fay answers, operator renames eve, fay parks, eve hangs up
lasts: 15s
