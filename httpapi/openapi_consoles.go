// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package httpapi

import (
	"net/http"

	"ferrite/console/stream"
)

// consoles describes the routes of serial consoles.
func (c catalog) consoles() {
	const at = "/x/nodes/{node}/console"
	status := objectOf("type!", "string", "position", "string", "state!", "string", "reason", "string", "conductor!", "string", "mode!", "string",
		"may_write!", "bool", "viewers!", arrayOf(schemaFor[stream.Participant]("ConsoleViewer")), "viewer_count!", "int")
	c.get(at, "Show a serial console's status, or connect to it over a WebSocket", status, "mode", "from")
	c.sync("POST "+at, "Type on a serial console", objectOf("text!", "string"))
	c["GET "+at+"/log"] = endpoint{
		summary: "Read a serial console's recording", status: http.StatusOK, reply: schema{}, media: "text/plain", query: []string{"since", "format", "raw"},
	}
	c.get("/x/consoles", "List or search serial consoles", schemaFor[stream.Listing]("Consoles"), "grep", "since", "lines", "limit", "selector")
}
