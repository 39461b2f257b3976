// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

import { useLayoutEffect, useRef } from "preact/hooks";
import { apiURL } from "../api/http";
import { count, dateTime } from "../model/format";
import { hrefWith, route } from "../state/route";
import { useAPI } from "../ui/hooks";
import { Mark } from "../ui/Mark";

/** The kept logs of one boot of a ramdisk. */
interface RamdiskLog {
  id: string;
  time: string;
  flow: string;
  failed: boolean;
  conductor: string;
  problem?: string;
  file_count: number;
}

interface Listing {
  logs: RamdiskLog[];
  not_asked: { conductor: string; reason: string }[];
  warnings: string[];
}

/** A browser lays out a longer text too slowly. */
const SHOWN_CHARACTERS = 500_000;

/** A node's kept ramdisk logs, and one file of them. */
export function RamdiskLogs({ uuid, version }: { uuid: string; version: unknown }) {
  const path = `x/nodes/${uuid}/logs`;
  const { data, error } = useAPI<Listing>(path, 15_000, version);
  const logs = data?.logs ?? [];
  const shown = logs.find((log) => log.id === route.value.params.log) ?? logs[0];
  return (
    <>
      {error && <p class="note">{error}</p>}
      {data?.not_asked.map(({ conductor, reason }) => (
        <p class="note" key={conductor}>
          <Mark status="held" />
          Conductor {conductor} was not asked, and may keep more logs: {reason}.
        </p>
      ))}
      {data?.warnings.map((warning) => (
        <p class="note" key={warning}>
          <Mark status="held" />
          {warning[0].toUpperCase() + warning.slice(1)}.
        </p>
      ))}
      {data && !shown && (
        <p class="note">
          No ramdisk logs were found. By default, they are kept only after a failure. If the work has failed, look at the console: an agent
          that never reached a conductor leaves none.
        </p>
      )}
      {shown && (
        <nav class="buttons log-choices" aria-label="Kept logs">
          {logs.map((log) => (
            <a class="chip" key={log.id} href={hrefWith({ log: log.id })} aria-current={log === shown} title={`Kept on ${log.conductor}`}>
              <Mark status={log.failed ? "fault" : "on"} />
              {log.flow}
              {log.failed && " failed"}, {dateTime(log.time)}
            </a>
          ))}
        </nav>
      )}
      {shown?.problem && <p class="note">Files are missing: {shown.problem}</p>}
      {!!shown?.file_count && <Files key={shown.id} path={`${path}/${encodeURIComponent(shown.id)}`} />}
    </>
  );
}

function Files({ path }: { path: string }) {
  const { data, error } = useAPI<{ files: { name: string }[] }>(path);
  if (!data) return error ? <p class="note">{error}</p> : null;
  const names = data.files.map((file) => file.name);
  const name =
    names.find((name) => name === route.value.params.file) ??
    names.find((name) => name === "journal" || name.endsWith("ironic-python-agent.log")) ??
    names[0];
  return (
    <div class="log-files">
      <nav aria-label="Files">
        <a class="link" href={apiURL(`${path}/archive`)} download>
          Save {count(names.length, "file")}
        </a>
        {names.map((other) => (
          <a class="mono clip" key={other} href={hrefWith({ file: other })} aria-current={other === name} title={other}>
            {other}
          </a>
        ))}
      </nav>
      <FileText key={name} name={name} path={`${path}/file?${new URLSearchParams({ name })}`} />
    </div>
  );
}

/** Shows a file from its end, where the failure is. */
function FileText({ name, path }: { name: string; path: string }) {
  const { data, error } = useAPI<{ text: string }>(path);
  const box = useRef<HTMLPreElement>(null);
  useLayoutEffect(() => box.current?.scrollTo(0, box.current.scrollHeight), [data]);
  const text = data?.text ?? error ?? "";
  return (
    <pre ref={box} class="mono" role="region" aria-label={`File ${name}`} tabIndex={0}>
      {text.length > SHOWN_CHARACTERS && "[This page shows only the end. Save the files to read all of it.]\n"}
      {text.slice(-SHOWN_CHARACTERS)}
    </pre>
  );
}
