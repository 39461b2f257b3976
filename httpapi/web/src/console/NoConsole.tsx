// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

import { request } from "../api/http";
import { report } from "../state/notice";
import { may } from "../state/session";
import { useAPI } from "../ui/hooks";

/** Offers the console interfaces of its driver to a node that has none. */
export function NoConsole({ uuid, driver }: { uuid: string; driver: string }) {
  const { data } = useAPI<{ enabled_console_interfaces: string[] }>(
    may("node:update:driver_interfaces") && `drivers/${encodeURIComponent(driver)}`,
  );
  const choices = data?.enabled_console_interfaces.filter((name) => name !== "no-console") ?? [];
  const choose = (value: string) => report(request("PATCH", `nodes/${uuid}`, [{ op: "add", path: "/console_interface", value }]));
  return (
    <p class="note buttons">
      This node has no console interface{data && !choices.length && `, and none is enabled for the driver ${driver}`}.
      {choices.map((name) => (
        <button key={name} onClick={() => choose(name)}>
          Use {name}
        </button>
      ))}
    </p>
  );
}
