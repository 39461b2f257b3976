// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

import type { ComponentChildren } from "preact";
import { useLayoutEffect, useRef, useState } from "preact/hooks";
import { request } from "../api/http";
import { report } from "../state/notice";
import { route, setParams } from "../state/route";
import { may } from "../state/session";
import { useAPI } from "../ui/hooks";
import { LiveControls } from "./LiveControls";
import { NoConsole } from "./NoConsole";
import { ReplayControls } from "./ReplayControls";
import type { Screen } from "./screen";

function TerminalHost({ onScreen }: { onScreen: (screen?: Screen) => void }) {
  const host = useRef<HTMLDivElement>(null);
  useLayoutEffect(() => {
    let screen: Screen | undefined;
    report(
      import("./screen").then(({ Screen }) => {
        if (!host.current) return;
        screen = new Screen(host.current);
        // Without an explicit request the keys stay shortcuts, and do not reach the machine by accident.
        const typingElsewhere = document.activeElement?.closest("input, [role=menu]");
        if (route.value.params.tab === "console" && !typingElsewhere) screen.terminal.focus();
        onScreen(screen);
      }),
    );
    return () => {
      onScreen(undefined);
      screen?.dispose();
    };
  }, []);
  return (
    <div class="terminal-frame">
      <div class="terminal-host" ref={host} tabIndex={-1} />
    </div>
  );
}

function Search({ screen }: { screen: Screen }) {
  return (
    <input
      type="search"
      class="narrow"
      aria-label="Search the console"
      placeholder="Search"
      onInput={(event) => screen.search.findPrevious(event.currentTarget.value)}
      onKeyDown={(event) => event.key === "Enter" && screen.search[event.shiftKey ? "findNext" : "findPrevious"](event.currentTarget.value)}
    />
  );
}

function GraphicalLink({ uuid }: { uuid: string }) {
  const { data, error } = useAPI<{ console_info?: { url: string } }>(`nodes/${uuid}/states/console`, 20_000);
  const url = data?.console_info?.url ?? "";
  return (
    <p class="note">
      {/^https?:\/\//.test(url) ? (
        <a class="link" href={url} target="_blank" rel="noreferrer">
          Open the graphical console
        </a>
      ) : (
        error
      )}
    </p>
  );
}

interface Props {
  uuid: string;
  driver: string;
  enabled: boolean;
  consoleInterface?: string;
  tabs: ComponentChildren;
}

/** A node's console, live or replayed, below a toolbar that begins with the page's tabs. */
export function ConsolePanel({ uuid, driver, enabled, consoleInterface, tabs }: Props) {
  const [screen, setScreen] = useState<Screen>();
  const [replaying, setReplaying] = useState(false);
  const absent = consoleInterface === "no-console";
  const graphical = consoleInterface?.endsWith("graphical");
  const serial = !!consoleInterface && !absent && !graphical;
  const replayable = serial && may("node:console:log");

  function switchConsole() {
    setParams({ tab: "console" });
    report(request("PUT", `nodes/${uuid}/states/console`, { enabled: !enabled }));
  }

  return (
    <>
      <div class="toolbar">
        {tabs}
        {screen && replaying && <ReplayControls uuid={uuid} screen={screen} />}
        {screen && !replaying && enabled && <LiveControls uuid={uuid} screen={screen} />}
        <div class="buttons push">
          {screen && <Search screen={screen} />}
          {replayable && <button onClick={() => setReplaying(!replaying)}>{replaying ? "End replay" : "Replay"}</button>}
          {(serial || graphical) && !replaying && may("node:set_console_state") && (
            <button class={enabled ? "" : "primary"} onClick={switchConsole}>
              {enabled ? "Disable" : "Enable console"}
            </button>
          )}
        </div>
      </div>
      {absent && <NoConsole uuid={uuid} driver={driver} />}
      {!absent && !enabled && !replaying && <p class="note">The console is disabled.</p>}
      {graphical && enabled && <GraphicalLink uuid={uuid} />}
      {serial && (enabled || replaying) && <TerminalHost onScreen={setScreen} />}
    </>
  );
}
