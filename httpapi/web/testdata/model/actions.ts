// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

import { imagePatch, MENUS, needsTyping } from "../../src/model/actions";
import { equal, node, test } from "./harness";

test("a new image ends the ramdisk deployment of the previous instance", () => {
  const patch = imagePatch({ image: "http://192.0.2.1/disk.raw", checksum: "a".repeat(64) });
  equal(patch.filter(({ op, path }) => op === "remove" && path === "/instance_info/ironic_ramdisk_deploy").length, 1);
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
