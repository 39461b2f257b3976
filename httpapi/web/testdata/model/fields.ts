// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

import type { Field } from "../../src/model/fields";
import { compileFilter } from "../../src/model/filter";
import type { Row } from "../../src/model/row";
import { columnsOf, tableLines } from "../../src/model/table";
import { equal, names, node, test } from "./harness";

const listed: Field[] = [
  { name: "power_state", alias: "power", title: "Power", kind: "text" },
  { name: "mac", title: "MAC", kind: "mac" },
  { name: "ip", title: "IP", kind: "ip" },
  { name: "bmc", title: "BMC", kind: "host" },
  { name: "traits", alias: "trait", title: "Traits", kind: "text" },
];

const fleet: Row[] = Object.entries({
  a: { mac: ["00:1b:03:aa:0c:01", "00:1b:03:aa:0c:02"], ip: ["10.0.0.10/24"], traits: ["CUSTOM_GPU"], "extra.Row": "7" },
  b: { mac: "", ip: "", traits: [], "extra.Row": "" },
  c: { mac: ["aa:54:00:00:00:01"], ip: ["10.0.0.9/24", "2001:db8::7/64"], traits: [], "extra.Row": "12" },
  unread: {},
}).map(([name, fetched]) => Object.assign(node(name), { fetched, bmc: name === "b" ? "10.1.0.1" : "" }));

test("listed fields are keys, and a node whose value is unread matches neither a term nor its opposite", () => {
  for (const [query, wanted, needs] of [
    ["001B.03AA.0C02", "a", "mac"],
    ["0:1b:3:aa:c:1", "a", "mac"],
    ["aa:54:00:00:00:01", "c", "mac"],
    ["mac:00-1b-03-aa-0c-01", "a", "mac"],
    ["mac=aa:54:*", "c", "mac"],
    ["!mac:aa:54:*", "a b", "mac"],
    ['mac:""', "b", "mac"],
    ["10.0.0.9 10.1.0.1", "b c", "ip"],
    ["ip:10.0.0.1", "", "ip"],
    ["ip:10.0.0.8/29", "a c", "ip"],
    ["ip:10.0.0.9/24", "c", "ip"],
    ["2001:0db8:0::7", "c", "ip"],
    ["bmc:10.1.0.0/16", "b", ""],
    ["trait:custom_gpu", "a", "traits"],
    ['traits:""', "b c", "traits"],
    ["extra.Row>8", "c", "extra.Row"],
  ]) {
    const filter = compileFilter(query, listed);
    equal([names(fleet.filter(filter.matches)), filter.needs.join()], [wanted, needs], query);
  }
});

test("an address chooses columns, and unknown values sort last", () => {
  const keys = columnsOf(listed, ["ip", "power_state", "power", "__proto__", "extra.Row", "trait", "name"]).map(({ key }) => key);
  equal(keys, ["name", "ip", "power", "extra.Row", "traits"]);
  const sorted = (sort: string) => names(tableLines(fleet, sort, "", new Set(), listed));
  equal([sorted("ip"), sorted("-ip"), sorted("extra.Row")], ["c a b unread", "a c b unread", "a c b unread"]);
  const before = fleet[0].fetched;
  fleet[0].fetched = { "extra.Row": "13" };
  equal(sorted("extra.Row"), "c a b unread");
  fleet[0].fetched = before;
});
