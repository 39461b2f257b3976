// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

import { serverNow } from "../api/http";
import type { NodeDetail } from "../api/types";
import { ConsolePanel } from "../console/ConsolePanel";
import { Actions } from "../fleet/Actions";
import { duration } from "../model/format";
import type { TimelineEvent } from "../model/timeline";
import { findRow } from "../state/fleet";
import { go, lastOverview, setParams } from "../state/route";
import { may } from "../state/session";
import { Choice, chosen } from "../ui/Choice";
import { useAPI } from "../ui/hooks";
import { useKeys } from "../ui/keys";
import { Mark, PowerState } from "../ui/Mark";
import { EventTable } from "./EventTable";
import { Management } from "./Management";
import { NodeFacts } from "./NodeFacts";
import { Progress } from "./Progress";
import { RamdiskLogs } from "./RamdiskLogs";
import { Sensors } from "./Sensors";
import { Timeline } from "./Timeline";

/** One node, addressed by UUID or name. */
export function NodePage({ id }: { id: string }) {
  const row = findRow(id);
  const node = useAPI<NodeDetail>(!!row && `nodes/${row.uuid}`, 3000, row?.version).data;
  const timeline = useAPI<{ events: TimelineEvent[] }>(
    !!row && may("node:history:get") && `x/nodes/${row.uuid}/timeline`,
    30_000,
    row?.version,
  );
  useKeys({
    Escape: () => go(lastOverview),
    c: () => {
      setParams({ tab: "console" });
      document.querySelector<HTMLElement>(".terminal-host textarea")?.focus();
    },
  });
  if (!row)
    return (
      <div class="sheet">
        <h1>No such node</h1>
        <p>
          No node has the name or UUID <code>{id}</code>. It may have been deleted.
        </p>
        <a class="link" href="#nodes">
          Show all nodes
        </a>
      </div>
    );

  const events = timeline.data?.events ?? [];
  const tabs = [...(may("node:console:read") ? ["console"] : []), "events", "sensors", ...(may("node:ramdisk_logs:get") ? ["logs"] : [])];
  const fallback = row.console ? tabs[0] : "events";
  const tab = chosen("tab", tabs, fallback);
  const switcher = <Choice label="Details" param="tab" options={tabs} fallback={fallback} />;
  return (
    <>
      <div class="toolbar node-heading">
        <h1 class="mono clip">{row.name}</h1>
        <span class="chip" id="power" title="Power state">
          <PowerState row={row} />
        </span>
        <span class="chip" id="provision" title="Provision state">
          <Mark status={row.phase} />
          {row.provision}
        </span>
        {row.maintenance && (
          <span class="chip">
            <Mark status={row.status} />
            maintenance
          </span>
        )}
        {node?.power_confirmed_at && (
          <span class="chip">confirmed {duration((serverNow() - Date.parse(node.power_confirmed_at)) / 1000)} ago</span>
        )}
        <div class="buttons push">
          <Actions rows={[row]} />
          <Management uuid={row.uuid} />
        </div>
      </div>
      <div class="node-page">
        <section class="node-facts" aria-label="Facts" tabIndex={0}>
          {node && <NodeFacts row={row} node={node} />}
        </section>
        <div class="column">
          <Progress row={row} events={events} />
          <Timeline
            events={events}
            now={serverNow()}
            current={{ power: row.power, provision: row.provision, takeover: events.at(-1)?.conductor ?? "" }}
          />
          <div class="column details">
            {tab === "console" ? (
              <ConsolePanel
                uuid={row.uuid}
                driver={row.driver}
                enabled={row.console}
                consoleInterface={node?.console_interface}
                tabs={switcher}
              />
            ) : (
              <>
                <div class="toolbar">{switcher}</div>
                <section class={tab === "logs" ? "scroll logs" : "scroll"} aria-label={tab} tabIndex={0}>
                  {tab === "sensors" ? (
                    <Sensors uuid={row.uuid} alarms={node?.sensor_health_sensors ?? []} />
                  ) : tab === "logs" ? (
                    <RamdiskLogs key={row.uuid} uuid={row.uuid} version={row.provision} />
                  ) : (
                    <EventTable events={events} error={timeline.error} />
                  )}
                </section>
              </>
            )}
          </div>
        </div>
      </div>
    </>
  );
}
