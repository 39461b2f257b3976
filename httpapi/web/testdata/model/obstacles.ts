// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

import type { APIToken } from "../../src/api/tokens";
import type { Obstacle } from "../../src/api/types";
import { MENUS } from "../../src/model/actions";
import { holdsOf } from "../../src/model/holds";
import { stopping } from "../../src/model/obstacles";
import { equal, test } from "./harness";

test("an obstacle stops the actions that it names, and no others", () => {
  const stops = [{ verb: "provision", target: "deleted" }, { verb: "firmware" }, { verb: "delete" }];
  const obstacles: Obstacle[] = [
    { kind: "protected", title: "protected", reason: "", ends: "", stops },
    { kind: "shared_machine", title: "shared machine", reason: "", ends: "" },
  ];
  const stopped = MENUS.flatMap((menu) => menu.actions).filter((action) => stopping(action, obstacles).length > 0);
  equal(stopped.map((action) => action.label).join(), "Undeploy,Delete,Update firmware");
});

test("doubt, a tripped limit and held tokens each hold the cluster up", () => {
  const titles = (holds: boolean) =>
    holdsOf({
      doubt: { open: holds, evidence: [] },
      limit: { tripped: holds },
      tokens: [{ name: "ci", state: holds ? "unconfirmed" : "active" } as APIToken],
    }).map(({ title }) => title);
  equal(titles(true), ["Doubt", "Teardown limit", "Held tokens"]);
  equal(titles(false), []);
  equal(holdsOf({}), []);
});
