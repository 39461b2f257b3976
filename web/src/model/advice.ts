// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

import type { Row } from "./row";

const BY_STATE: Record<string, string> = {
  enroll: "Check the BMC's address, correct the login with Set BMC login in the Maintenance menu if needed, then choose Manage.",
  "clean failed": "Fix the cause, clear maintenance if it is set, then choose Manage and Provide to clean again.",
  "deploy failed": "Fix the cause and choose Deploy again, or Undeploy to make the node available.",
  "inspect failed": "Fix the cause and choose Inspect again, or Manage to go on without inspection.",
  "adopt failed": "Correct the node's settings and adopt it again, or choose Manage.",
  "rescue failed": "Choose Rescue to try again, or Unrescue to boot the instance.",
  "unrescue failed": "Choose Unrescue to try again, or Undeploy to give up the instance.",
  "service failed": "Fix the cause and service the node again, or choose Abort to return it to active.",
  error: "Choose Undeploy to try again, or Rebuild.",
};

/** Suggests the next step for a node with a problem, or returns "". */
export function adviceFor(row: Row): string {
  if (row.fault === "power failure" || row.overdue) return "Check the BMC's network and login. The node recovers once the BMC answers.";
  return BY_STATE[row.provision] ?? "";
}
