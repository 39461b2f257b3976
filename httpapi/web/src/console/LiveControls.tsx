// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

import { useLayoutEffect, useRef, useState } from "preact/hooks";
import { ConsoleSocket, type ConsoleStatus } from "../api/console";
import { count, some } from "../model/format";
import { Mark } from "../ui/Mark";
import type { Screen } from "./screen";

function describe({ state, reason, mode, viewers, viewer_count = 0 }: ConsoleStatus): string {
  if (state !== "open") return [state, reason].filter(Boolean).join(": ");
  const names = [...new Set(viewers?.map((viewer) => viewer.user).filter(Boolean))];
  const company = viewer_count > 1 ? [count(viewer_count, "viewer"), some(names, 3)] : [];
  return [mode === "write" ? "you may type" : "read only", ...company, "Ctrl+F6 leaves"].filter(Boolean).join(" · ");
}

/** Connects a screen to a node's console, and shows the line's state and controls. */
export function LiveControls({ uuid, screen }: { uuid: string; screen: Screen }) {
  const [status, setStatus] = useState<ConsoleStatus>({ state: "connecting" });
  const socket = useRef<ConsoleSocket | null>(null);
  useLayoutEffect(() => {
    screen.clear();
    const line = new ConsoleSocket(uuid, {
      output: (bytes) => screen.write(bytes),
      marker: (time, text) => screen.mark(time, text),
      status: setStatus,
    });
    const typing = screen.terminal.onData((text) => line.type(text));
    socket.current = line;
    return () => {
      typing.dispose();
      line.close();
    };
  }, [uuid, screen]);

  const send = (message: Parameters<ConsoleSocket["control"]>[0]) => () => {
    socket.current?.control(message);
    screen.terminal.focus();
  };
  const writing = status.mode === "write";
  const contested = status.state === "taken" || (status.viewer_count ?? 0) > 1;
  return (
    <>
      <span id="console-state" class="grow clip muted" role="status" title={describe(status)}>
        <Mark status={status.state === "open" ? "on" : "moving"} />
        {describe(status)}
      </span>
      {writing && status.state === "open" && <button onClick={send({ type: "break" })}>Break</button>}
      {writing && status.state === "down" && <button onClick={send({ type: "reopen" })}>Reopen</button>}
      {status.may_write && !writing && <button onClick={send({ type: "mode", mode: "write" })}>Join</button>}
      {status.may_write && contested && (
        <button title="Become the only writer" onClick={send({ type: "mode", mode: "steal" })}>
          Steal
        </button>
      )}
    </>
  );
}
