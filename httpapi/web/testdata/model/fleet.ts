// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

import { selectorOf } from "../../src/model/actions";
import { problemOf, troubles } from "../../src/model/attention";
import { compareNames } from "../../src/model/collections";
import { colour } from "../../src/model/colouring";
import { nodeReader, uuidOf } from "../../src/model/columns";
import { equal, node, test } from "./harness";

test("columns decode in every encoding", () => {
  const columns = {
    lines: { lines: "a\n\n" },
    same: { values: [true], width: 0, codes: "" },
    wide: { values: [...Array(200).keys()], width: 2, codes: "A/CB" },
  };
  const read = nodeReader({ revision: 1, placement: "", count: 2, uuids: "0123456789abcdef".repeat(4), columns });
  const seen = [0, 1].map((n) => [uuidOf(read(n).id), ...Object.keys(columns).map((name) => read(n)[name])]);
  const uuid = "01234567-89ab-cdef-0123-456789abcdef";
  equal(seen, [
    [uuid, "a", true, 63],
    [uuid, null, true, 129],
  ]);
});

test("names sort by their numbers", () => {
  const sorted = ["n", "n-1", "n1", "n1a", "n2", "n10", "n19", "n100", "r2n10", "r10n2"];
  sorted.forEach((a, i) => sorted.forEach((b, j) => equal(Math.sign(compareNames(a, b)), Math.sign(i - j), `${a} ${b}`)));
});

test("each node has one state", () => {
  const status = (fields: Record<string, unknown>) => node("n", fields).status;
  equal(status({ maintenance: true, fault: "power failure" }), "fault");
  equal(status({ maintenance: true, provision_state: "deploy failed" }), "held");
  equal(status({ provision_state: "deploy failed", target_power_state: "power on" }), "fault");
  equal(status({ provision_state: "wait call-back" }), "moving");
  equal(status({ target_power_state: "power off" }), "moving");
  equal(status({ power_state: null }), "unknown");
});

test("only a machine that is off has the mark of a stop", () => {
  const keptOff = (power_state: string) =>
    node("n", { kept_off_reason: "heat", maintenance: true, provision_state: "available", power_state });
  equal([keptOff("power off").status, keptOff("power on").status], ["stopped", "on"]);
  equal([problemOf(keptOff("power off")), problemOf(keptOff("power on"))], ["", "Kept off, but not off yet."]);
});

test("a node is unconfirmed after three rounds, unless the sync skips it", () => {
  const status = (age: number | null, interval: number, provision_state = "active") => {
    const row = node("n", { provision_state });
    row.confirm(age, interval);
    return row.status;
  };
  equal(
    [status(181, 60), status(179, 60), status(null, 60), status(999, 0), status(999, 60, "enroll")],
    ["unknown", "on", "on", "on", "on"],
  );
});

test("owners beyond the palette are counted together", () => {
  const { categories, counts } = colour(
    [..."ggabcdef", ""].map((owner) => node("n", { owner })),
    "owner",
  );
  equal(categories.map(({ label }, n) => `${label} ${counts[n]}`).join(), "a 1,b 1,c 1,d 1,g 2,none 1,others 2");
});

test("three problems of one cause are one line", () => {
  const silent = [1, 2, 3].map((n) => node(`r7n${n}`, { last_error: `Node r7n${n}: 10.0.7.${n}:623 is silent for ${n}.5s` }));
  const disks = ["a", "b"].map((name) => node(name, { last_error: "no disk" }));
  const seen = node("c", { last_error: "no disk", maintenance: true });
  equal(
    troubles([...disks, seen, node("well"), ...silent]).map(({ title, rows }) => `${title} ${rows.length}`),
    ["r7 3", "a 1", "b 1"],
  );
});

test("silent BMCs share a line whatever their machines' power was", () => {
  const message = (power: string) => `During sync_power_state, actual state None does not match 'power ${power}'. Error: no answer`;
  const rows = ["on", "off", "on"].map((power) => node("n", { fault: "power failure", last_error: message(power) }));
  equal(
    troubles(rows).map((trouble) => trouble.message),
    ["no answer"],
  );
});

test("a selector uses only plain names, and only when UUIDs would not fit", () => {
  equal(selectorOf([node("a"), node("b")]), "uuid-of-a,uuid-of-b");
  equal(selectorOf([node("a~"), ...Array(25_000).fill(node("b"))]).slice(0, 14), "uuid-of-a~,b,b");
});
