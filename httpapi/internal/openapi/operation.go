// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package openapi

import (
	"net/http"
	"slices"
)

// Operation describes what an endpoint takes and what it answers.
type Operation struct {
	Summary     string
	Description string   // in Markdown; "" = the manual has it
	Status      int      // of success; 0 = it varies
	Query       []string // names of the query arguments
	Body, Reply Schema   // nil = none
	Media       string   // of the reply, "" = JSON
	Unlisted    bool     // the document leaves it out

	OtherStatus           int      // of a success with the same reply; 0 = none
	Headers, ReplyHeaders []string // keys of requestHeaders and replyHeaders
}

// Or adds a second status of success.
func (o Operation) Or(status int) Operation {
	o.OtherStatus = status
	return o
}

// Explained adds a description.
func (o Operation) Explained(text string) Operation {
	o.Description = text
	return o
}

// Takes adds headers of the request.
func (o Operation) Takes(headers ...string) Operation {
	o.Headers = slices.Concat(o.Headers, headers)
	return o
}

// Gives adds headers of a successful answer.
func (o Operation) Gives(headers ...string) Operation {
	o.ReplyHeaders = slices.Concat(o.ReplyHeaders, headers)
	return o
}

// Of describes one message of a Stream.
func (o Operation) Of(message Schema) Operation {
	o.Reply = message
	return o
}

// Call describes a request with any status of success.
func Call(summary string, status int, body, reply Schema, query ...string) Operation {
	return Operation{Summary: summary, Status: status, Query: query, Body: body, Reply: reply}
}

// OK describes a request without a body that is answered with 200 and JSON.
func OK(summary string, reply Schema, query ...string) Operation {
	return Call(summary, http.StatusOK, nil, reply, query...)
}

// Accepted describes a request that is answered with 202 and no body.
func Accepted(summary string, body Schema) Operation {
	return Call(summary, http.StatusAccepted, body, nil)
}

// NoContent describes a request that is answered with 204.
func NoContent(summary string, body Schema, query ...string) Operation {
	return Call(summary, http.StatusNoContent, body, nil, query...)
}

// Stream describes a request that is answered with 200 and another media type than JSON.
func Stream(summary, media string, query ...string) Operation {
	return Operation{Summary: summary, Status: http.StatusOK, Query: query, Reply: Schema{}, Media: media}
}
