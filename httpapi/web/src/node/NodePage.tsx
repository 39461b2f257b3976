// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

import { Actions } from "../actions/Actions";
import { Obstacles, useObstacles } from "../actions/Obstacles";
import { serverNow } from "../api/http";
import type { Allocation, NodeDetail } from "../api/types";
import { ConsolePanel } from "../console/ConsolePanel";
import { HardwareTab } from "../hardware/HardwareTab";
import { leavesDisks } from "../model/actions";
import { networkOf, sshCommand } from "../model/address";
import { duration } from "../model/format";
import { HEALTH_SHAPES } from "../model/health";
import type { TimelineEvent } from "../model/timeline";
import { findRow } from "../state/fleet";
import { go, lastOverview, route, setParams } from "../state/route";
import { may } from "../state/session";
import { Choice, chosen } from "../ui/Choice";
import { useAPI } from "../ui/hooks";
import { useKeys } from "../ui/keys";
import { Mark, PowerState } from "../ui/Mark";
import { Assignment } from "./Assignment";
import { BMCLog } from "./BMCLog";
import { Erasures } from "./Erasures";
import { EventTable } from "./EventTable";
import { Management } from "./Management";
import { NodeFacts } from "./NodeFacts";
import { NodeProblems } from "./NodeProblems";
import { Progress } from "./Progress";
import { RamdiskLogs } from "./RamdiskLogs";
import { Sensors } from "./Sensors";
import { Timeline } from "./Timeline";

/** Returns the name of an allocation. It returns the UUID if there is no name or the user may not read it. */
function useAllocationName(uuid: string): string {
  const { data } = useAPI<Allocation>(!!uuid && may("allocation:get") && `allocations/${uuid}`, 30_000);
  return (data?.uuid === uuid && data.name) || uuid;
}

/** One node, addressed by UUID or name. */
export function NodePage({ id }: { id: string }) {
  const row = findRow(id);
  const node = useAPI<NodeDetail>(!!row && `nodes/${row.uuid}`, 3000, row?.version).data;
  const obstacles = useObstacles(row);
  const allocation = useAllocationName(node?.allocation_uuid ?? "");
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
  const connect = node && row.provision === "active" && !leavesDisks(row) && sshCommand(networkOf(node), node.instance_info.image_user);
  const tabs = [
    ...(may("node:console:read") ? ["console"] : []),
    "events",
    ...(may("node:inventory:get") ? ["hardware"] : []),
    "sensors",
    ...(may("node:event_log:get") ? ["BMC log"] : []),
    ...(may("node:ramdisk_logs:get") ? ["logs"] : []),
    ...(may("node:erasures:get") ? ["erasures"] : []),
  ];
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
        {row.health && (
          <span class="chip" id="health">
            <Mark status={HEALTH_SHAPES[row.health]} />
            health {row.health}
          </span>
        )}
        {allocation && (
          <span class="chip clip" id="allocation">
            allocated to {allocation}
          </span>
        )}
        {row.keptOff && (
          <span class="chip">
            <Mark status="stopped" />
            kept off
          </span>
        )}
        {(row.held || obstacles.some(({ kind, causes }) => kind === "maintenance" && causes)) && (
          <span class="chip">
            <Mark status={row.fault ? "fault" : "held"} />
            maintenance
          </span>
        )}
        {node?.power_confirmed_at && (
          <span class="chip">confirmed {duration((serverNow() - Date.parse(node.power_confirmed_at)) / 1000)} ago</span>
        )}
        <div class="buttons push">
          <Actions rows={[row]} obstacles={obstacles} />
          {node && <Assignment row={row} node={node} allocation={allocation} />}
          <Management uuid={row.uuid} timed={node?.management_interface === "ipmitool"} />
        </div>
      </div>
      <div class="node-page">
        <section class="node-facts" aria-label="Facts" tabIndex={0}>
          {node && <NodeFacts row={row} node={node} events={events} />}
        </section>
        <div class="column">
          {obstacles.length > 0 && (
            <section class="node-obstacles" aria-label="Obstacles" tabIndex={0}>
              <Obstacles obstacles={obstacles} />
            </section>
          )}
          <Progress row={row} events={events} />
          {may("node:problems:get") && <NodeProblems uuid={row.uuid} />}
          {connect && (
            <p class="connect">
              Connect with <code>{connect}</code>
            </p>
          )}
          <Timeline
            events={events}
            now={serverNow()}
            current={{ power: row.power, provision: row.provision, takeover: events.at(-1)?.conductor ?? "" }}
          />
          {route.value.params.tab === "console" && tab !== "console" && <p class="note">Your role may not read consoles.</p>}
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
                  ) : tab === "BMC log" ? (
                    <BMCLog uuid={row.uuid} />
                  ) : tab === "hardware" ? (
                    <HardwareTab uuid={row.uuid} version={row.version} />
                  ) : tab === "erasures" ? (
                    <Erasures key={row.uuid} uuid={row.uuid} version={row.provision} />
                  ) : tab === "logs" ? (
                    <RamdiskLogs key={row.uuid} uuid={row.uuid} version={row.provision} />
                  ) : (
                    <EventTable events={events} lastError={row.error} error={timeline.error} />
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
