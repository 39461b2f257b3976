// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

import { compileFilter, term } from "../../src/model/filter";
import { machineOf } from "../../src/model/hardware";
import { expandNames } from "../../src/model/names";
import { equal, names, node, test } from "./harness";

const machine = (name: string, fields: Record<string, unknown>) => Object.assign(node(name), { machine: machineOf(fields) });

const fleet = [
  machine("a", { cpus: 8, firmware_versions: { "nic:NIC.1": "22.3", "nic:NIC.2": "9.1", bmc: "<none>" } }),
  machine("b", { cpus: 64, firmware_versions: { "nic:NIC.1": "20.1", "nic:NIC.2": "rev=7" } }),
  machine("c", {}),
];

test("queries select hardware", () => {
  for (const [query, wanted] of [
    ["cpus:>=64", "b"],
    ["cpus<64", "a"],
    ["!cpus<64", "b c"],
    ["cpus>", "a b c"],
    ["firmware.nic:9.1", "a"],
    ["firmware.nic:9.1,20.*", "a b"],
    ["!firmware.nic:22.3", "b c"],
    ['firmware.bmc:""', "b c"],
    [term("firmware.nic", "rev=7"), "b"],
    [term("firmware.bmc", "<none>"), "a"],
  ])
    equal(names(fleet.filter(compileFilter(query).matches)), wanted, query);
});

test("a wrong comparison selects nothing and says why", () => {
  for (const query of [
    "!memory_mb>64g",
    "model>3",
    "firmware.uefi<2",
    "cpu>4",
    "!firmware.nic<21",
    "!firmware.nic=22.3",
    "firmware.nic:>21",
  ]) {
    const { matches, hint } = compileFilter(query);
    equal([fleet.some(matches), !!hint], [false, true], query);
  }
});

test("folded names are expanded", () => {
  equal(expandNames("r[9-10]n[03,09-10]x,login1").join(" "), "r9n03x r9n09x r9n10x r10n03x r10n09x r10n10x login1");
  equal(expandNames(""), []);
});
