// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

import { list, request } from "../api/http";
import { count, some } from "../model/format";
import { announce, report } from "../state/notice";
import { closeDialog, openDialog } from "../ui/Dialog";
import { CountCheck, Form } from "../ui/Form";
import { sendToEach } from "./sendToEach";

/** Asks whether to enable the consoles of the nodes that a selector chooses. */
export async function enableConsoles(selector: string) {
  const query = `fields=uuid,name,console_enabled&selector=${encodeURIComponent(selector)}`;
  const all = await list<{ uuid: string; name: string; console_enabled: boolean }>("nodes", query);
  const nodes = all.filter((node) => !node.console_enabled);
  if (nodes.length === 0) return announce(`No node of ${selector} has a disabled console.`);

  const names = nodes.map(({ name, uuid }) => name || uuid);
  const enable = (uuid: string) => request("PUT", `nodes/${uuid}/states/console`, { enabled: true });
  openDialog(
    `Enable ${count(nodes.length, "console")}`,
    <Form submit="Enable" onCancel={closeDialog} onSubmit={() => report(sendToEach(nodes, enable)).then(closeDialog)}>
      <p class="mono">{some(names, 50)}</p>
      <CountCheck count={nodes.length} />
    </Form>,
  );
}
