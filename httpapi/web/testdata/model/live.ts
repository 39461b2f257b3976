// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

import { troubles } from "../../src/model/attention";
import { bmcOf, commonSubnet } from "../../src/model/bmc";
import { compileFilter } from "../../src/model/filter";
import { number } from "../../src/model/format";
import { describeChange, type RecentLine, recordChange } from "../../src/model/recent";
import type { Row } from "../../src/model/row";
import { Tally } from "../../src/model/tally";
import { equal, names, node, test } from "./harness";

test("an updated tally equals a new one, and reads only the changed rows", () => {
  const rows = Array.from({ length: 50 }, (_, index) => Object.assign(node(`n${index}`), { index }));
  let reads = 0;
  const held = (row: Row) => (reads++, row.maintenance);
  const tally = new Tally(held, rows);
  equal(tally.update([rows[0]]), false);
  for (let step = 0; step < 200; step++) {
    const row = rows[(step * step) % rows.length];
    row.maintenance = !row.maintenance;
    reads = 0;
    equal([tally.update([row, row]), reads], [true, 2]);
    equal(tally.counts, new Tally(held, rows).counts);
    equal(names(tally.matches()), names(rows.filter(held)));
  }
});

test("a deploy of many nodes takes two lines of the recent changes", () => {
  const steps = ["available/off", "deploying/off", "deploying/on", "wait call-back/on", "deploying/off", "active/on"].map((step) =>
    node("n", { provision_state: step.split("/")[0], power_state: `power ${step.split("/")[1]}` }),
  );
  const texts = steps.slice(1).map((after, n) => describeChange(steps[n], after));
  const lines: RecentLine[] = [];
  for (const row of [node("a"), node("b"), node("c")]) texts.filter(Boolean).forEach((text) => recordChange(lines, row, text, 0));
  equal(
    lines.map(({ text, rows }) => `${rows.size} ${text}`),
    ["3 deploying → active", "3 available → deploying"],
  );
  for (let hour = 1; hour < 20; hour++) recordChange(lines, steps[0], "power on", hour * 3_600_000);
  equal(lines.length, 12);
});

test("Find takes the addresses of BMCs as people paste them", () => {
  const rows = Object.entries({
    a: "10.0.0.1",
    b: "10.0.0.17:623",
    c: "https://[FDAB::1]:8443/redfish",
    d: "https://me:x@idrac.example",
  }).map(([name, address]) => Object.assign(node(name), { bmc: bmcOf({ "driver_info.redfish_address": address }) }));
  for (const [query, wanted] of [
    ["10.0.0.1", "a"],
    ["!10.0.0.1", "b c d"],
    ["10.0.0.", "a b"],
    ["10.0.0.1 10.0.0.17:623", "a b"],
    ["bmc:10.0.0.[2-20]", "b"],
    ["fdab::1", "c"],
    ["https://idrac.example/login", "d"],
    ["iDRAC", "d"],
  ])
    equal(names(rows.filter(compileFilter(query).matches)), wanted, query);
  equal(compileFilter("10.0.0.1").matches(node("10.0.0.1")), true, "a node named after an address");
  equal(
    [
      ["10.0.1.1", "10.0.1.9"],
      ["10.0.1.1", "10.0.11.1"],
      ["bmc1", "bmc2"],
    ].map(commonSubnet),
    ["10.0.1.0/24", "", ""],
  );
});

test("critical problems need attention until maintenance is set", () => {
  const sensed = (health: string, maintenance: boolean) => Object.assign(node("n", { maintenance }), { health, alarms: ["Fan: failed"] });
  equal(
    troubles([sensed("critical", false), sensed("critical", true), sensed("warning", false)]).map(({ message }) => message),
    ["Fan: failed"],
  );
});

test("numbers are formatted as Intl formats them", () => {
  for (const n of [0, 999, 1000, 1234567.891, -1200.5, 0.004, 999.999])
    equal(number(n), n.toLocaleString("en-US", { maximumFractionDigits: 2 }));
});

test("silent BMCs share a line whatever they were asked, and broken machines only with their cause", () => {
  const silent = ["no answer", "no answer to a ping", "i/o timeout"].map((last_error) =>
    Object.assign(node("n", { fault: "power failure", last_error }), { causes: ["BMC: does not answer"] }),
  );
  const sensed = [2, 2, 2, 1].map((n) => Object.assign(node("n"), { health: "critical", alarms: [`Power supply ${n}: input lost`] }));
  equal(
    troubles([...silent, ...sensed]).map(({ rows }) => rows.length),
    [3, 3, 1],
  );
});

test("a node that leaves maintenance has three rounds to be confirmed", () => {
  const row = node("n", { maintenance: true });
  row.update({ power_state: "power on", provision_state: "active" });
  row.confirm(9999, 60);
  equal(row.status, "on");
  row.skippedAt! -= 181_000;
  row.confirm(9999, 60);
  equal(row.status, "unknown");
});
