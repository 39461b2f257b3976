// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

import { compileFilter, term } from "../../src/model/filter";
import { machineOf } from "../../src/model/hardware";
import { expandNames } from "../../src/model/names";
import { versionOrder } from "../../src/model/version";
import { equal, names, node, test } from "./harness";

/** The cases of internal/fwversion, which TestDashboardModel puts in. */
declare const VERSION_PAIRS: [string, string, string][];

const machine = (name: string, fields: Record<string, unknown>) => Object.assign(node(name), { machine: machineOf(fields) });

const fleet = [
  machine("a", { cpus: 8, firmware_versions: { "nic:NIC.1": "22.3", "nic:NIC.2": "9.1", bmc: "<none>" } }),
  machine("b", { cpus: 64, firmware_versions: { "nic:NIC.1": "20.1", "nic:NIC.2": "rev=7" } }),
  machine("c", {}),
];

test("versions are ordered by their numbers", () => {
  const ascending = ["1.99", "2.1", "2.1.1", "2.1a", "2.1B", "2.09", "v2.10", "2.9007199254740992", "2.9007199254740993"];
  ascending.forEach((a, i) => ascending.forEach((b, j) => equal(Math.sign(versionOrder(a, b)), Math.sign(i - j), `${a} ${b}`)));
  equal([versionOrder("2.1.00", "2.1"), versionOrder("iLO 5 v2.72", "2.72"), versionOrder("2.5 (2022)", "2.5 (2022)")], [0, 0, 0]);
});

test("versions compare as they do in selectors, and all six operators agree", () => {
  const holding: Record<string, string> = { "<": "!= < <=", "=": "= <= >=", ">": "!= > >=", "?": "" };
  for (const [reported, sign, written] of VERSION_PAIRS.filter(([reported]) => reported)) {
    const row = machine("a", { firmware_versions: { bios: reported } });
    const filterOf = (operator: string) => compileFilter(`firmware.bios${operator}"${written}"`);
    const found = ["=", "!=", "<", "<=", ">", ">="].filter((operator) => filterOf(operator).matches(row));
    equal([found.join(" "), filterOf("!=").incomparable!(row)], [holding[sign], sign === "?"], `${reported} and ${written}`);
  }
});

test("queries select hardware", () => {
  for (const [query, wanted] of [
    ["cpus:>=64", "b"],
    ["cpus<64", "a"],
    ["!cpus<64", "b c"],
    ["cpus>", "a b c"],
    ["firmware.nic>21", "a"],
    ["firmware.nic:9.1", "a"],
    ["firmware.nic:NIC.1<21", "b"],
    ["firmware.nic:NIC.1!=22.3", "b c"],
    ["firmware.nic:NIC.2!=9.1,10", "c"],
    ["!firmware.nic:NIC.2<5", "a c"],
    [term("firmware.nic", "rev=7"), "b"],
    [term("firmware.bmc", "<none>"), "a"],
  ])
    equal(names(fleet.filter(compileFilter(query).matches)), wanted, query);
});

test("a wrong comparison selects nothing and says why", () => {
  for (const query of ["!memory_mb>64g", "model>3", "firmware.uefi<2", "cpu>4"]) {
    const { matches, hint } = compileFilter(query);
    equal([fleet.some(matches), !!hint], [false, true], query);
  }
});

test("folded names are expanded", () => {
  equal(expandNames("r[9-10]n[03,09-10]x,login1").join(" "), "r9n03x r9n09x r9n10x r10n03x r10n09x r10n10x login1");
  equal(expandNames(""), []);
});
