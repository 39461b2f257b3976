// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

import { request } from "../api/http";
import type { ConsoleList, ConsoleSummary } from "../api/types";
import { compareNames } from "../model/collections";
import { count, some } from "../model/format";
import { report } from "../state/notice";
import { closeDialog, openDialog } from "../ui/Dialog";
import { CountCheck, Form } from "../ui/Form";
import { useAPI } from "../ui/hooks";
import { sendToEach } from "./sendToEach";

/** Names the consoles that the search finds, but for which the page has no room. */
function LeftOut({ consoles, search }: { consoles: ConsoleSummary[]; search: string }) {
  const query = new URLSearchParams({ ...Object.fromEntries(new URLSearchParams(search)), lines: "0", limit: "50000" });
  const { data, error } = useAPI<ConsoleList>(`x/consoles?${query}`);
  const found = data?.consoles.filter(({ match_count }) => match_count > 0 || !query.has("grep")) ?? [];
  const names = found.filter(({ uuid }) => !consoles.some((shown) => shown.uuid === uuid)).map(({ name, uuid }) => name || uuid);
  const text = names.length > 0 && `Left out, because the page has no room for them: ${some(names.sort(compareNames), 50)}.`;
  return text || error ? <p class="error">{text || error} Type into the box "Nodes" to choose other consoles.</p> : null;
}

/** Asks for a line and types it into several consoles. Search is the query that has found them. */
export function broadcast(consoles: ConsoleSummary[], search: string) {
  const subject = count(consoles.length, "console");
  const type = (line: string) => sendToEach(consoles, (uuid) => request("POST", `x/nodes/${uuid}/console`, { text: `${line}\r` }));
  // The dialog closes after a failure too, because a second attempt would type twice into the other consoles.
  const send = ({ line = "" }) => report(type(line), `Typed into ${subject}.`).then(closeDialog);
  openDialog(
    `Type into ${subject}`,
    <Form submit="Type" danger onSubmit={send} onCancel={closeDialog}>
      <p class="mono">{consoles.map(({ name, uuid }) => name || uuid).join(", ")}</p>
      <LeftOut consoles={consoles} search={search} />
      <label>
        Line, followed by Enter
        <input name="line" class="mono" autocomplete="off" />
      </label>
      <CountCheck count={consoles.length} />
    </Form>,
  );
}
