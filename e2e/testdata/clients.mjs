// One set of applications, written with each of jambonz's client libraries. The test copies this file next to their node_modules.
//
//   node clients.mjs PORT        serves the applications at /LIBRARY/NAME, and the sdk's WebSocket ones at PORT + 1
//   GET /seen                    every payload so far, with its violations of the published schema
//   POST /rest                   calls a method of a library's REST client
import fs from 'node:fs';
import http from 'node:http';
import nodeClient from '@jambonz/node-client';
import nodeClientWs from '@jambonz/node-client-ws';
import { JambonzClient } from '@jambonz/sdk/client';
import { WebhookResponse } from '@jambonz/sdk/webhook';
import { createEndpoint } from '@jambonz/sdk/websocket';
import Ajv from 'ajv/dist/2020.js';
import express from 'express';

const port = Number(process.argv[2]);
const { SOUND_URL, AUDIO_URL, API_URL, API_TOKEN, ACCOUNT } = process.env;

const ajv = new Ajv({ strict: false, allErrors: true, formats: { 'date-time': (text) => !Number.isNaN(Date.parse(text)) } });
const schemas = new URL('node_modules/@jambonz/schema/callbacks/', import.meta.url);
for (const file of fs.readdirSync(schemas)) {
  ajv.addSchema(JSON.parse(fs.readFileSync(new URL(file, schemas), 'utf8')));
}

const seen = [];

/** Records a payload. Its hook begins with the name of its schema, and may go on after a dot. */
function record(library, hook, data) {
  const valid = ajv.getSchema(`https://jambonz.org/schema/callbacks/${hook.split('.')[0]}`);
  seen.push({ library, hook, data, violations: valid(data) ? '' : ajv.errorsText(valid.errors) });
}

// The libraries spell the methods for sip:decline, sip:refer and sip:request differently.
const decline = (to, options) => (to.sipDecline ?? to.sip_decline).call(to, options);
const refer = (to, options) => (to.sipRefer ?? to.sip_refer).call(to, options);
const request = (to, options) => (to.sipRequest ?? to.sip_request).call(to, options);

/** Each application adds its verbs to a response or a session. hook returns the path of a hook. */
const applications = {
  tour(to, call, hook) {
    const headers = { 'X-Ticket': call.sip.headers['X-Ticket'], 'P-Asserted-Identity': '<sip:+15550100@example.com>' };
    to.config({ notifyEvents: true })
      .tag({ data: { language: call.defaults.synthesizer.language } })
      .play({ url: SOUND_URL, seekOffset: 20000, actionHook: hook('play') })
      .gather({ id: 'menu', input: ['digits'], numDigits: 1, timeout: 0, actionHook: hook('gather') })
      .dial({ target: [{ type: 'phone', number: '+49891234480' }], headers, actionHook: hook('dial.refused') })
      .dial({
        target: [{ type: 'user', name: 'bob' }], headers, actionHook: hook('dial.talked'),
        dtmfCapture: { childCall: ['*9'] }, dtmfHook: hook('dial-dtmf'),
      })
      .hangup({ headers: { 'X-Outcome': 'solved' } });
  },
  decline(to) {
    decline(to, { status: 480, reason: 'Gone Fishing', headers: { 'Retry-After': '60' } });
  },
  rooms(to, call, hook) {
    to.dequeue({ name: 'empty', timeout: 1, actionHook: hook('dequeue') })
      .enqueue({ name: 'line', waitHook: hook('enqueue-wait'), actionHook: hook('enqueue') })
      .listen({ url: AUDIO_URL, maxLength: 1, actionHook: hook('listen') })
      .conference({
        name: call.call_sid, enterHook: hook('conference-wait'), actionHook: hook('conference'),
        statusHook: hook('conference-status'), statusEvents: ['start', 'join', 'leave', 'end'],
      });
    refer(to, { referTo: 'bob', headers: { 'X-Ticket': '8' }, actionHook: hook('sip-refer'), eventHook: hook('sip-refer-event') });
    to.redirect({ actionHook: hook('session-redirect') });
  },
  hooks(to, call, hook) {
    to.alert({ message: 'info=alert-internal' });
    request(to, { method: 'INFO', body: 'hello', headers: { 'Content-Type': 'text/plain' }, actionHook: hook('sip-request') });
    to.dial({ target: [{ type: 'user', name: 'bob' }], callerName: 'Desk', onHoldHook: hook('dial-hold'), referHook: hook('dial-refer') });
  },
  wait(to) {
    to.pause({ length: 600 });
  },
  bridge(to, call, hook) {
    to.dial({ target: [{ type: 'user', name: 'bob' }], actionHook: hook('dial.bridge') });
  },
};

/** The hooks that respond with verbs. The others only acknowledge. */
const responses = {
  'enqueue-wait': (to) => to.leave({}),
  'dial-refer': (to) => to.hangup({}),
  'session-redirect': (to) => to.hangup({}),
  'session-redirect.caller': (to) => to.pause({ length: 1 }).hangup({ headers: { 'X-Party': 'caller' } }),
  'session-redirect.callee': (to) => to.pause({ length: 1 }).hangup({ headers: { 'X-Party': 'callee' } }),
};

const web = express().use(express.json());

for (const [library, Response] of [['sdk', WebhookResponse], ['node-client', nodeClient.WebhookResponse]]) {
  web.post(`/${library}/:name`, (req, res) => {
    const { name } = req.params;
    const to = new Response();
    record(library, applications[name] ? 'session-new' : name, req.body);
    const respond = applications[name] ?? responses[name];
    respond?.(to, req.body, (hook) => `/${library}/${hook}`);
    res.json(respond ? to : { ok: true });
  });
}

/** Serves a new call on a WebSocket. data is the payload as it came. */
function serve(library, name, session, data) {
  record(library, 'session-new', data);
  session.on('call:status', (status) => record(library, 'call-status', status));
  session.on('verb:status', (status) => record(library, 'verb-status', status));
  session.on('jambonz:error', (error) => seen.push({ library, hook: 'error', data: error, violations: error.error }));
  const hook = (name) => {
    session.on(`/${name}`, (payload) => {
      record(library, name, payload);
      responses[name]?.(session);
      session.reply();
    });
    return `/${name}`;
  };
  ['session-redirect.caller', 'session-redirect.callee'].forEach(hook);
  applications[name](session, data, hook);
  session.send();
}

const endpoints = {
  'sdk-ws': createEndpoint({ server: http.createServer().listen(port + 1, '127.0.0.1') }),
  'node-client-ws': nodeClientWs.createEndpoint({ server: http.createServer(web).listen(port, '127.0.0.1') }),
};
for (const [library, makeService] of Object.entries(endpoints)) {
  for (const name of Object.keys(applications)) {
    makeService({ path: `/${library}/${name}` }).on('session:new', (session) => {
      const { sip_status, sip_reason, call_status } = session; // node-client-ws moves these out of data
      serve(library, name, session, { sip_status, sip_reason, call_status, ...session.data });
    });
  }
}

const clients = {
  sdk: new JambonzClient({ baseUrl: API_URL, accountSid: ACCOUNT, apiKey: API_TOKEN }),
  'node-client': nodeClient(ACCOUNT, API_TOKEN, { baseUrl: API_URL }),
};

web.get('/seen', (req, res) => res.json(seen));
web.post('/rest', async (req, res) => {
  const { library, method, args } = req.body;
  const [resource, name] = method.split('.');
  res.json((await clients[library][resource][name](...args)) ?? null);
});
