// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

// Takes a spare machine of the demo from enrollment to deletion. scripts/client-check generates api.ts and runs this.

import assert from "node:assert/strict";
import createClient from "openapi-fetch";
import type { components, paths } from "./api.js";

type Schemas = components["schemas"];

const [baseUrl, bmcAddress, bmcPort] = process.argv.slice(2);
const api = createClient<paths>({
  baseUrl,
  headers: { "X-OpenStack-Ironic-API-Version": "latest", Accept: "application/json, application/problem+json" },
});
const selector = "typed";
const path = { node: selector };

async function ok<T>(call: Promise<{ data?: T; error?: unknown; response: Response }>): Promise<T> {
  const { data, error, response } = await call;
  assert(response.ok, `${response.url}: ${JSON.stringify(error)}`);
  return data!;
}

// settles waits by long polls until no operation runs.
async function settles(state: Schemas["ProvisionState"]) {
  for (let tag = '"none"'; ; ) {
    const header = { "If-None-Match": tag, Prefer: "wait=30" };
    const { data, error, response } = await api.GET("/v1/nodes/{node}", { params: { path, header } });
    assert(!error && !data?.last_error, JSON.stringify(error ?? data?.last_error));

    if (data && !data.target_provision_state && !data.target_power_state) {
      return assert.equal(data.provision_state, state);
    }
    tag = response.headers.get("ETag")!;
  }
}

// watch yields the changes of nodes and jobs after a revision.
async function* watch(from: string) {
  const params = { query: { kinds: "nodes,x/bulk" }, header: { "Last-Event-ID": from } };
  const stream = await ok(api.GET("/v1/x/watch", { params, parseAs: "stream" }));

  let rest = "";
  for await (const text of stream!.pipeThrough(new TextDecoderStream())) {
    const lines = (rest + text).split("\n");
    rest = lines.pop()!;
    for (const line of lines.filter((line) => line.startsWith("data: "))) {
      const message: Schemas["WatchMessage"] = JSON.parse(line.slice("data: ".length));
      assert("changes" in message, line);
      yield* message.changes;
    }
  }
}

// run sends a job twice with one key, and watches it to its end.
async function run(body: Schemas["NewJob"]): Promise<Schemas["Job"]> {
  const list = await api.GET("/v1/nodes", { params: { query: { selector }, header: { "Ferrite-Extensions": "1" } } });
  assert.equal(list.data?.nodes.length, 1);
  const revision = list.response.headers.get("Ferrite-Revision")!;

  const start = () => ok(api.POST("/v1/x/bulk", { params: { header: { "Idempotency-Key": revision } }, body }));
  const { uuid } = await start();
  assert.equal((await start()).uuid, uuid);

  for await (const change of watch(revision)) {
    if (change.kind === "x/bulk" && change.uuid === uuid && change.fields?.finished_at) {
      return change.fields;
    }
  }
  assert.fail("the watch has ended before the job");
}

// The machine is enrolled. The simulator derives its MAC from its BMC's address.
const driver_info = { ipmi_address: bmcAddress, ipmi_port: bmcPort, ipmi_username: "admin", ipmi_password: "password" };
const address = [0x52, 0x54, ...bmcAddress.split(".")].map((n) => Number(n).toString(16).padStart(2, "0")).join(":");
const node = await ok(api.POST("/v1/nodes", { body: { name: selector, driver: "ipmi", driver_info } }));
await ok(api.POST("/v1/ports", { body: { node_uuid: node.uuid, address } }));
await ok(api.PUT("/v1/nodes/{node}/states/provision", { params: { path }, body: { target: "manage" } }));
await settles("manageable");

// Refusals and failed jobs have codes.
const { error } = await api.DELETE("/v1/nodes/{node}", { params: { path, header: { "If-Match": '"0"' } } });
assert(error && "code" in error && error.code === "precondition_failed", JSON.stringify(error));

const refused = await run({ selector, verb: "provision", target: "manage" });
const { nodes } = await ok(api.GET("/v1/x/bulk/{job}/nodes", { params: { path: { job: refused.uuid } } }));
assert(nodes[0].state === "failed" && nodes[0].code === "wrong_state", JSON.stringify(nodes));

// It is cleaned, deployed, rebuilt, released and deleted.
const succeeds = async (job: Schemas["NewJob"]) => assert.equal((await run(job)).state, "succeeded", job.verb);
await succeeds({ selector, verb: "patch", patch: [{ op: "add", path: "/extra/rack", value: "r7" }] });
await succeeds({ selector, verb: "provision", target: "provide" });
await succeeds({ selector, verb: "provision", target: "active", args: { deployment: { image: "tiny" } } });
await ok(api.POST("/v1/x/nodes/{node}/rebuild", { params: { path }, body: {} }));
await settles("active");
await succeeds({ selector, verb: "provision", target: "deleted" });
await ok(api.DELETE("/v1/nodes/{node}", { params: { path } }));

// The end of each job is among the notifications.
const query = { subject: "*.*.ferrite.job.end" };
const replay = await ok(api.GET("/v1/x/notifications", { params: { query }, parseAs: "text" }));
const ends = replay.trim().split("\n").map((line): Schemas["Notification"] => JSON.parse(line));
assert.deepEqual(ends.map((end) => end.body.priority), ["ERROR", "INFO", "INFO", "INFO", "INFO"]);
