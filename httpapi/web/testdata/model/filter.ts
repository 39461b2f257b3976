// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

import { compileFilter, splitQuery, term, toggleTerm } from "../../src/model/filter";
import { namePattern } from "../../src/model/names";
import { href, parseRoute } from "../../src/model/route";
import { tableLines } from "../../src/model/table";
import { equal, names, node, test } from "./harness";

const fleet = [
  node("r1n01", { owner: "Research" }),
  node("r1n02", { power_state: "power off" }),
  node("r2n01", { provision_state: "clean failed", last_error: "disk (sdb) is gone" }),
  node("r10n01", { maintenance: true, maintenance_reason: "ticket 4711" }),
];
const ODD = ['a "b" c', "back\\slash ", "*", "a,b", "[1-2]", "a:b=c", "<img src=x>", "50% & #?+", "two\nlines", "__proto__"];

test("queries select nodes", () => {
  for (const [query, wanted] of [
    ["rack:r1", "r1n01 r1n02"],
    ["rack:r1 rack:r2 power=on", "r1n01 r2n01"],
    ["!rack:r1 !rack:r2", "r10n01"],
    ["RESEARCH", "r1n01"],
    ['owner:"" n01', "r2n01 r10n01"],
    ['state:"clean failed"', "r2n01"],
    ["state:maintenance", "r10n01"],
    ["4711", "r10n01"],
    ["r1n02,r[2,10]n01", "r1n02 r2n01 r10n01"],
    ["r1n0,r2n01", "r2n01"],
    ["!rack:r1,r2", "r10n01"],
    ["r1,r2", "r1n01 r1n02 r2n01"],
    ["r[2-10]", "r2n01 r10n01"],
    ["*2", "r1n02"],
    ['cause:"disk sdb is gone"', "r2n01"],
    ["(sdb", "r2n01"],
    ["r[2-10]n*", "r2n01 r10n01"],
    ["provision:*failed", "r2n01"],
    ['!cause:""', "r2n01"],
    ["n02 owner:", "r1n02"],
  ])
    equal(names(fleet.filter(compileFilter(query).matches)), wanted, query);
});

test("an unknown key selects nothing and is named", () => {
  const { matches, hint } = compileFilter("!onwer:x");
  equal([fleet.some(matches), hint?.includes("onwer")], [false, true]);
});

test("any value survives a term and an address", () => {
  const owned = ODD.map((owner, n) => node(`n${n}`, { owner }));
  for (const row of owned) {
    const q = term("owner", row.owner);
    equal(names(owned.filter(compileFilter(q).matches)), row.name, q);
    equal(toggleTerm(toggleTerm("r1", q), q), "r1");
    equal(parseRoute(href("node", { q }, row.owner)), { page: "node", id: row.owner, params: { q } });
  }
  equal([parseRoute("").page, parseRoute("#node=%zz").id], ["map", "%zz"]);
});

test("ranges respect padding, and wildcards do not backtrack", () => {
  equal(["n1", "n01", "n09", "n10", "n11", "n20", "n010"].filter(namePattern("n[01-10,20]")), ["n01", "n09", "n10", "n20"]);
  equal(namePattern(`${"*a".repeat(30)}b`)("a".repeat(60)), false);
});

test("the table sorts within groups in natural order", () => {
  equal(names(tableLines(fleet, "power", "rack", new Set(["r2"]))), "r1 r1n02 r1n01 r2 r10 r10n01");
  equal(tableLines(fleet, "-provision", "", new Set())[0].name, "r2n01");
});

test("a field term makes a selector, and the dashboard keeps its own terms", () => {
  for (const [query, selector, search] of [
    ["gpu r1* rack:r1", "", "gpu r1* rack:r1"],
    ["r1* !r1n01 trait=A state:failed cpus>8", "r1* !r1n01 trait=A cpus>8", "state:failed"],
    ['gpu rack=r1 !power=on "a=b" https://bmc/?a=b', "", 'gpu rack=r1 !power=on "a=b" https://bmc/?a=b'],
    ["n1 firmware.bios<2.10 firmware.bmc=U3* firmware.nic:9.1", "n1 firmware.bios<2.10 firmware.bmc=U3*", "firmware.nic:9.1"],
  ])
    equal(splitQuery(query), { selector, search }, query);
  equal(names(fleet.filter(compileFilter("rack=r1,r2 rack=r2").matches)), "r2n01");
});
