// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package openapi

import (
	"strings"

	"ferrite/internal/errcode"
	"ferrite/node/inventory/wire"
)

// headerTexts describe the headers that an Operation may name.
var headerTexts = map[string]string{
	wire.HeaderExtensions: "Send 1 to use Ferrite's additions to this request, such as a selector.",
	"If-Match":            "An ETag of the record. The request gets 412 if the record has changed since.",
	"If-None-Match":       "The ETag of an earlier answer. The request gets 304 if the answer is still the same.",
	"Prefer":              "With wait=SECONDS, the request waits that long for its answer to change.",
	"Idempotency-Key":     "A text of your choice. A repeat with the same key has no second effect.",
	"Ferrite-Repeat":      "Counts the repeats with one Idempotency-Key from 1. Once one is refused, no earlier try is carried out.",
	"Last-Event-ID":       "The revision after which a watch continues. It wins over the argument from.",

	"ETag":                "The version of the answer.",
	"Location":            "The URL at which to follow the result.",
	"Ferrite-Idempotency": "What became of the Idempotency-Key: honored, replayed or ignored.",
	"Ferrite-Revision":    "The revision from which a watch misses no change of this list.",
	"Ferrite-Next":        "The argument from of the next page. The last page has none.",
	"Ferrite-To":          "The argument to of the next page.",
}

// headers collects the headers of requests, or those of answers, as components.
type headers map[string]Schema

// parameter adds a header of requests, and returns the reference to it.
func (h headers) parameter(name string) Schema {
	key := strings.ReplaceAll(name, "-", "")
	h[key] = Schema{"name": name, "in": "header", "description": headerTexts[name], "schema": wire.SchemaOf("string")}
	return Schema{"$ref": "#/components/parameters/" + key}
}

// reply adds headers of answers, and returns the references to them.
func (h headers) reply(names []string) Schema {
	references := Schema{}
	for _, name := range names {
		h[name] = Schema{"description": headerTexts[name], "schema": wire.SchemaOf("string")}
		references[name] = Schema{"$ref": "#/components/headers/" + name}
	}
	return references
}

// refusal describes the answer to any request that fails.
func refusal() Schema {
	return Schema{
		"description": "The request failed. Accept application/problem+json to get its code in the body. " +
			"Otherwise error_message holds JSON with faultstring or description.",
		"headers": Schema{
			errcode.Header:      Schema{"schema": errorCodes()},
			errcode.RetryHeader: Schema{"schema": retries()},
		},
		"content": Schema{
			"application/json":         Schema{"schema": Object("error_message", "string")},
			"application/problem+json": Schema{"schema": For[wire.ErrorDetails]("ErrorDetails")},
		},
	}
}
