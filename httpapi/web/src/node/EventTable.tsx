// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

import { dateTime } from "../model/format";
import { href } from "../model/route";
import { describeEvent, type TimelineEvent, withoutRepeats } from "../model/timeline";
import { hrefWith, route } from "../state/route";
import { Mark } from "../ui/Mark";
import { Message } from "../ui/Message";

/** A node's events, newest first, or those of one request. The page shows lastError above them. */
export function EventTable({ events, lastError, error }: { events: TimelineEvent[]; lastError: string; error?: string }) {
  const { request } = route.value.params;
  const shown = events.filter((event) => !request || event.request_id === request).reverse();
  return (
    <>
      {error && <p class="note">{error}</p>}
      {request && (
        <p class="note">
          Events of <code>{request}</code>.{" "}
          <a class="link" href={hrefWith({ request: "" })}>
            Show all
          </a>
        </p>
      )}
      <table>
        <thead>
          <tr>
            <th>Time</th>
            <th>Kind</th>
            <th>Event</th>
            <th>User</th>
            <th>Request</th>
          </tr>
        </thead>
        <tbody>
          {withoutRepeats(shown, lastError).map((event) => (
            <tr>
              <td class="mono muted">{dateTime(event.time)}</td>
              <td class="muted">{event.kind}</td>
              <td class="wide">
                {event.failed && <Mark status="fault" />}
                <Message text={describeEvent(event)} />{" "}
                {event.job && (
                  <a class="link" href={href("job", {}, event.job)}>
                    job
                  </a>
                )}
              </td>
              <td class="muted">{event.user}</td>
              <td class="mono muted">
                {event.request_id && <a href={hrefWith({ request: event.request_id })}>{event.request_id.slice(0, 12)}</a>}
              </td>
            </tr>
          ))}
        </tbody>
      </table>
    </>
  );
}
