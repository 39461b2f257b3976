// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

import type { Cluster } from "../api/types";
import { seriesToken } from "../model/colouring";
import { count } from "../model/format";
import { cluster, isLost } from "../state/polled";
import { may } from "../state/session";
import { Mark } from "../ui/Mark";
import { MemberCard } from "./MemberCard";

function Verdict({ of: { quorum, survives, members } }: { of: Cluster }) {
  if (!quorum)
    return (
      <>
        <Mark status="fault" />
        No quorum: nothing can be changed
      </>
    );
  if (survives > 0)
    return (
      <>
        <Mark status="on" />
        Survives the loss of {count(survives, "conductor")}
      </>
    );
  const lost = members.filter(isLost).map(({ name }) => name);
  return (
    <>
      <Mark status={members.length > 1 ? "fault" : "unknown"} />
      {lost.length ? `Lost ${lost.join(", ")}, and cannot survive another loss` : "Cannot survive the loss of a conductor"}
    </>
  );
}

function Ownership({ of: { members, nodes } }: { of: Cluster }) {
  const shares = members.map((member, n) => ({ name: member.name, nodes: member.nodes, token: seriesToken(n) }));
  shares.push({
    name: "no conductor",
    nodes: Math.max(0, nodes - shares.reduce((sum, share) => sum + share.nodes, 0)),
    token: "--s-fault",
  });
  return (
    <div class="ownership">
      {shares.map(({ name, nodes, token }) => (
        <div key={name} class="clip" style={{ flexGrow: nodes, borderColor: `var(${token})` }}>
          {nodes > 0 && (
            <>
              {name} <span class="muted">· {count(nodes, "node")}</span>
            </>
          )}
        </div>
      ))}
    </div>
  );
}

/** The conductors, their shares of the nodes and how many of them may fail. */
export function ClusterPage() {
  const state = cluster.value;
  if (!state)
    return (
      <div class="sheet">
        <h1>Cluster</h1>
        <p class="muted">{may("cluster:get") ? "Loading…" : "Your role may not see the cluster."}</p>
      </div>
    );
  return (
    <div class="sheet">
      <h1>Cluster</h1>
      <div role="status">
        <strong>
          <Verdict of={state} />
        </strong>
        <p class="muted">{state.advice}</p>
      </div>
      {state.warnings?.map((warning) => (
        <p class="error">{warning}</p>
      ))}
      <section class="card">
        <h2>Ownership of {count(state.nodes, "node")}</h2>
        <Ownership of={state} />
      </section>
      <div class="members">
        {state.members.map((member, n) => (
          <MemberCard key={member.name} member={member} token={seriesToken(n)} serving={member.name === state.conductor} />
        ))}
      </div>
    </div>
  );
}
