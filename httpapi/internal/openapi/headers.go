// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package openapi

import (
	"strings"

	"ferrite/internal/errcode"
	"ferrite/node/inventory/wire"
)

// requestHeaders describe the headers that an Operation may take.
var requestHeaders = map[string]string{
	wire.HeaderExtensions: "Send 1 to use Ferrite's additions to this request, such as a selector.",
	"If-Match":            "An ETag of the record. The request gets 412 if the record has changed since.",
	"If-None-Match":       "The ETag of an earlier answer. The request gets 304 if the answer is still the same.",
	"Prefer":              "With wait=SECONDS, the request waits that long for its answer to change.",
	"Idempotency-Key":     "A text of your choice. A repeat with the same key has no second effect.",
	"Ferrite-Repeat":      "Counts the repeats with one Idempotency-Key from 1. Once one is refused, no earlier try is carried out.",
	"Last-Event-ID":       "The revision after which a watch continues. It wins over the argument from.",
	"Ferrite-Stale":       "Send 1 to get the conductor's own copy at once, even if it has no quorum.",
	"Ferrite-Batch":       "Send 1 if many nodes get this request. A maintenance then keeps earlier reasons, and does not end while the machine may be in use. A reboot is refused for a machine that is off and in maintenance.",
	"Ferrite-As-Of":       "The as_of of a plan that was confirmed. The request gets 409 if it would harm a newer instance, or reach a renamed node.",
	"Ferrite-Selected-By": "The field terms by which the node was selected, percent-encoded. If they name a reason or a fault, only that one ends.",
	"Ferrite-UI":          "Send 1 from a web page. A refusal then has Ferrite-Auth instead of WWW-Authenticate, which opens the browser's dialog.",
}

// replyHeaders describe the headers that an Operation may give.
var replyHeaders = map[string]string{
	"ETag":                "The version of the answer.",
	"Location":            "The URL at which to follow the result.",
	"Ferrite-Idempotency": "What became of the Idempotency-Key: honored, replayed or ignored.",
	"Ferrite-Revision":    "The revision from which a watch misses no change of this list.",
	"Ferrite-Next":        "The argument from of the next page. The last page has none.",
	"Ferrite-To":          "The argument to of the next page.",
	"Ferrite-Stale":       "The answer is the conductor's own copy, which a quorum last confirmed so many seconds ago.",

	"Ferrite-Notification-Level": "The level from which the conductor writes notifications, or none.",
}

// refusalHeaders describe the headers of a request that fails.
var refusalHeaders = map[string]string{
	errcode.Header:            "The cause, for programs.",
	errcode.RetryHeader:       "Whether the request may be repeated.",
	"Retry-After":             "The seconds to wait before a repeat.",
	"Ferrite-Unchanged":       "With 503: the request has had no effect.",
	"Ferrite-Outcome-Unknown": "With 503: the request may have had its effect. Repeat it with its Idempotency-Key, or read the record first.",
	"Ferrite-Hint":            "What to do, where Ironic's message would mislead.",
	"Ferrite-Auth":            "With 401 or 403, if the request has Ferrite-UI: the conductor's auth_strategy.",
}

// headers collects the headers of requests, or those of answers, as components.
type headers map[string]Schema

// parameter adds a header of requests, and returns the reference to it.
func (h headers) parameter(name string) Schema {
	key := strings.ReplaceAll(name, "-", "")
	h[key] = Schema{"name": name, "in": "header", "description": requestHeaders[name], "schema": wire.SchemaOf("string")}
	return Schema{"$ref": "#/components/parameters/" + key}
}

// reply adds headers of answers, and returns the references to them.
func (h headers) reply(names []string) Schema {
	references := Schema{}
	for _, name := range names {
		h[name] = Schema{"description": replyHeaders[name], "schema": wire.SchemaOf("string")}
		references[name] = Schema{"$ref": "#/components/headers/" + name}
	}
	return references
}

// refusal describes the answer to any request that fails.
func (c components) refusal() Schema {
	all, values := Schema{}, map[string]Schema{errcode.Header: errorCodes(), errcode.RetryHeader: retries()}
	for name, text := range refusalHeaders {
		value := values[name]
		if value == nil {
			value = wire.SchemaOf("string")
		}
		all[name] = Schema{"description": text, "schema": value}
	}

	return c.refer(Schema{
		"description": "The request failed. Accept application/problem+json to get its code in the body.",
		"headers":     all,
		"content": Schema{
			"application/json":         Schema{"schema": c.texts.describe("Error", Object("error_message", "string"))},
			"application/problem+json": Schema{"schema": For[wire.ErrorDetails]("ErrorDetails")},
		},
	})
}
