// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

import { diskCaveat, imagePatch, MENUS, needsTyping, recipients } from "../../src/model/actions";
import { equal, names, node, test } from "./harness";

const action = (label: string) => MENUS.flatMap((menu) => menu.actions).find((action) => action.label === label)!;

const nodesIn = (provision_state: string) =>
  ["direct", "fake", "ramdisk"].map((deploy_interface) => node(deploy_interface, { deploy_interface, provision_state }));

test("no installation is sent to a node that would only pretend it", () => {
  for (const [label, state] of Object.entries({ Deploy: "available", Rebuild: "active" })) {
    const { rows, refused } = recipients(action(label), [...nodesIn(state), ...nodesIn("enroll")]);
    equal([names(rows), names(refused)], ["direct ramdisk", "fake"], label);
    equal(diskCaveat(action(label), rows).split(":")[0], "Nothing is written on ramdisk", label);
  }
});

test("an action that promises to erase names the nodes that keep their data", () => {
  for (const [label, state] of Object.entries({ Provide: "manageable", Undeploy: "active" })) {
    const { rows } = recipients(action(label), nodesIn(state));
    equal([rows.length, diskCaveat(action(label), rows).split(":")[0]], [3, "Nothing is erased on fake"], label);
    equal(diskCaveat(action(label), rows.slice(0, 1)), "", label);
  }
});

test("a new image ends the ramdisk deployment of the previous instance", () => {
  const patch = imagePatch({ image: "http://192.0.2.1/disk.raw", checksum: "a".repeat(64) });
  equal(patch.filter(({ op, path }) => op === "remove" && path === "/instance_info/ironic_ramdisk_deploy").length, 1);
});

test("a manual cleaning never promises that the data stays", () => {
  equal(diskCaveat(action("Clean"), nodesIn("manageable")).endsWith("still destroy data."), true);
});

test("one node needs a typed confirmation for a loss, and not for its power", () => {
  const typed = (power_state: string) =>
    MENUS.flatMap((menu) => menu.actions)
      .filter((action) => needsTyping(action, [node("n1", { power_state })]))
      .map((action) => action.label)
      .join(" ");
  equal(typed("power off"), "Provide Clean Deploy Rebuild Undeploy Update firmware");
  equal(typed("power on"), "Inspect Provide Clean Deploy Rebuild Rescue Unrescue Undeploy Update firmware");
});
