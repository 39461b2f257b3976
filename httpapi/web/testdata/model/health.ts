// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

import { colour } from "../../src/model/colouring";
import type { Field } from "../../src/model/fields";
import { compileFilter } from "../../src/model/filter";
import { type Cause, causesByNode } from "../../src/model/health";
import { tableLines } from "../../src/model/table";
import { equal, names, node, test } from "./harness";

const listed: Field[] = [{ name: "machine_health", alias: "health", title: "Health", kind: "text" }];

const causes = causesByNode([
  { cause: "Chassis: open", severity: "warning", hosts: "n[1-2]" },
  { cause: "Fan: too slow", severity: "critical", hosts: "n2" },
] as Cause[]);

const fleet = Object.entries({ n1: "warning", n2: "critical", n3: "ok", n4: "unknown", unread: undefined }).map(([name, health]) =>
  Object.assign(node(name), { health, causes: causes.get(name) ?? [] }),
);

test("health and problems are keys, and an unread node is neither ok nor broken", () => {
  for (const [query, wanted] of [
    ["health=Critical", "n2"],
    ["machine_health:warning,critical", "n1 n2"],
    ["health!=critical", "n1 n3 n4"],
    ['problem:"Chassis: open"', "n1 n2"],
    ["problem:fan*", "n2"],
    ['!problem:""', "n1 n2"],
  ])
    equal(names(fleet.filter(compileFilter(query, listed).matches)), wanted, query);
  equal(compileFilter("health=broken", listed).hint, 'Health is one of critical, warning, unknown, ok, not "broken".');
});

test("the worst comes first, and each health has its own shape", () => {
  equal(causes.get("n2"), ["Fan: too slow", "Chassis: open"]);
  equal(names(tableLines(fleet, "health", "", new Set(), listed)), "n2 n1 n4 unread n3");
  const { categories, counts } = colour(fleet, "health");
  equal([counts, new Set(categories.map(({ shape }) => shape)).size], [[1, 1, 2, 1], 4]);
});
