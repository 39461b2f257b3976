// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

import { messageOf, request } from "../api/http";
import type { ConsoleSummary } from "../api/types";
import { count, some } from "../model/format";
import { report } from "../state/notice";
import { closeDialog, openDialog } from "../ui/Dialog";
import { CountCheck, Form } from "../ui/Form";

async function typeInto(consoles: ConsoleSummary[], line: string) {
  const outcomes = consoles.map(({ uuid, name }) =>
    request("POST", `x/nodes/${uuid}/console`, { text: `${line}\r` }).then(
      () => "",
      (error) => `${name || uuid} (${messageOf(error)})`,
    ),
  );
  const failures = (await Promise.all(outcomes)).filter(Boolean);
  if (failures.length) throw new Error(`Failed on ${failures.length} of ${count(consoles.length, "console")}: ${some(failures, 3)}`);
}

/** Asks for a line and types it into several consoles. */
export function broadcast(consoles: ConsoleSummary[]) {
  const subject = count(consoles.length, "console");
  // The dialog closes after a failure too, because a second attempt would type twice into the other consoles.
  const send = ({ line = "" }) => report(typeInto(consoles, line), `Typed into ${subject}.`).then(closeDialog);
  openDialog(
    `Type into ${subject}`,
    <Form submit="Type" danger onSubmit={send} onCancel={closeDialog}>
      <p class="mono">{consoles.map(({ name, uuid }) => name || uuid).join(", ")}</p>
      <label>
        Line, followed by Enter
        <input name="line" class="mono" autocomplete="off" />
      </label>
      <CountCheck count={consoles.length} />
    </Form>,
  );
}
