// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package httpapi

import (
	"maps"
	"net/http"
	"slices"

	"ferrite/httpapi/wire"
)

// extensions describes Ferrite's own routes (P6).
func (c catalog) extensions() {
	call := func(route, summary string, status int, body, reply schema) {
		c[route] = endpoint{summary: summary, status: status, body: body, reply: reply}
	}
	stream := func(path, summary, media string, query ...string) {
		c["GET "+path] = endpoint{summary: summary, status: http.StatusOK, reply: schema{}, media: media, query: query}
	}
	c.get("/x/nodes/{node}/sensors", "Read a machine's sensors", objectOf("sensors!", arrayOf(sensorSchema()), "missing!", "array of string"))
	c.get("/x/nodes/{node}/events", "Read a machine's event log", objectOf("events!", arrayOf(logEventSchema()), "missing!", "array of string"), "limit")
	c.sync("DELETE /x/nodes/{node}/events", "Clear a machine's event log", nil)
	c.sync("PUT /x/nodes/{node}/identify", "Switch a machine's identify light", objectOf("seconds", "int", "state", enumOf("on", "off")))
	call("POST /x/nodes/{node}/release", "End the operation that holds a node by force", http.StatusOK, objectOf("force!", "bool", "guard", "bool"), schemaFor[held]("Operation"))
	timeline := objectOf("node_uuid!", "string", "events!", arrayOf(schemaFor[timelineEvent]("TimelineEvent")))
	c.get("/x/nodes/{node}/timeline", "List what happened to a node", timeline, "since", "request_id", "kind", "limit")

	fleet := slices.DeleteFunc(append(slices.Sorted(maps.Keys(filters)), "fields"), func(name string) bool { return name == "include_children" })
	c.consoles()
	c.get("/x/summary", "Count nodes by state", schemaFor[summary]("Summary"))
	c.get("/x/fleet", "List all nodes as columns", fleetSchema(), fleet...)
	watch := slices.DeleteFunc(slices.Concat(fleet, []string{"from", "kinds"}), func(name string) bool { return name == "conductor" })
	stream("/x/watch", "Follow changes as server-sent events or over a WebSocket", "text/event-stream", watch...)
	stream("/x/notifications", "Replay notifications", "application/x-ndjson", "from", "to", "subject")

	options := []any{"uuid", "string", "concurrency", "int", "wave_size", "int", "interval", "any", "max_failures", "any", "timeout", "any", "wait", "bool", "dry_run", "bool"}
	job := []any{"selector!", "string", "verb!", "string", "target", "any", "args", "object", "patch", "array of object"}
	progress, results := schemaFor[wire.Job]("Job"), objectOf("nodes!", arrayOf(schemaFor[wire.JobNode]("JobNode")), "next", "string")
	call("POST /x/bulk", "Start a bulk job", http.StatusAccepted, objectOf(slices.Concat(job, options)...), progress)
	c.get("/x/bulk", "List bulk jobs", objectOf("jobs!", arrayOf(progress)), "state", "limit")
	c.get("/x/bulk/{job}", "Show a job's progress", progress)
	c.get("/x/bulk/{job}/nodes", "List a job's results by node", results, "state", "limit", "marker")
	call("POST /x/bulk/{job}/cancel", "Cancel a job", http.StatusAccepted, nil, progress)
	call("POST /x/bulk/{job}/retry", "Retry the failed nodes of a job", http.StatusAccepted, objectOf(options...), progress)

	c.get("/x/cluster", "Show the cluster's members and health", schemaFor[ClusterStatus]("ClusterStatus"))
	c.get("/x/cluster/owners", "Count nodes by conductor", schemaFor[Owners]("Owners"))
	c.get("/x/cluster/owners/{node}", "Show which conductor owns a node", schemaFor[NodeOwner]("NodeOwner"))
	memberState := objectOf("conductor!", "string", "state!", enumOf(SelfStates...))
	call("PUT /x/cluster/self", "Change this conductor's state", http.StatusOK, objectOf("state!", enumOf(SelfStates...), "conductor", "string"), memberState)
	call("PUT /x/cluster/members/{conductor}", "Change any conductor's state", http.StatusOK, objectOf("state!", enumOf(SelfStates...)), memberState)
	c.sync("DELETE /x/cluster/members/{conductor}", "Evict a conductor", nil)
	c.get("/x/policy/explain", "Explain an access decision", decisionSchema(), "user", "verb", "node")
	c.get("/x/me", "Show the caller's name, role and rights", objectOf("user!", "string", "role!", "string", "system!", "boolean", "auth!", "string", "conductor!", "string", "rules!", "array of string", "place", "object", "sync_power_state_interval", "any"))
	call("POST /x/login", "Trade Basic credentials for a session cookie", http.StatusOK, nil, c["GET /x/me"].reply)
	c.sync("POST /x/logout", "Remove the session cookie", nil)
	c.get("/websockify", "Open a graphical console over a WebSocket", objectOf("name!", "string", "may_write!", "bool"), "node", "token")
	enrollment := objectOf("names", "string", "bmcs", "string", "file", "string", "filename", "string", "defaults", "object", "only", "array of string", "manage", "bool")
	machines := objectOf("machines!", arrayOf(schemaFor[wire.Machine]("Machine")), "warnings", "array of string")
	call("POST /x/enroll/plan", "Check host ranges or a file of machines", http.StatusOK, enrollment, machines)
	call("POST /x/enroll", "Create nodes and ports from host ranges or a file", http.StatusOK, enrollment, machines)
	stream("/x/backup", "Download a backup", "application/octet-stream")
	c.get("/x/secrets", "Show the state of the cluster key", schemaFor[KeyStatus]("KeyStatus"))
	c.async("POST /x/secrets/rotate", "Rotate the cluster key", objectOf("key_file", "string", "fingerprint", "string"))
	c.async("POST /x/secrets/drop", "Drop the former cluster key", nil)
	call("POST /x/cluster/tokens", "Create a join token", http.StatusOK, objectOf("ttl", "string"), schemaFor[JoinToken]("JoinToken"))
	c.sync("DELETE /x/cluster/tokens", "Revoke all unused join tokens", nil)
	call("POST /x/cluster/join", "Exchange a join token for keys and settings", http.StatusOK, objectOf("secret!", "string", "name!", "string", "address!", "string", "gossip_port", "string"), objectOf("settings!", "object", "files!", "object", "omitted", "array of string"))
}
