// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package httpapi

import (
	"cmp"
	"mime"
	"net/http"
	"strconv"
	"strings"

	"github.com/valyala/fasthttp"

	"ferrite/internal/errcode"
	"ferrite/node/inventory/wire"
)

// detailsType is the media type of RFC 9457.
const detailsType = "application/problem+json"

// versionHint explains a refusal whose text, which is Ironic's, would mislead.
const versionHint = "To use a node's name, send the header " + wire.HeaderVersion + " with 1.5 or later."

// setCode adds the headers that every refusal has.
func setCode(ctx *fasthttp.RequestCtx, code string) {
	ctx.Response.Header.Set(errcode.Header, code)
	ctx.Response.Header.Set(errcode.RetryHeader, errcode.RetryOf(code))
	if code == errcode.NameNeedsVersion {
		ctx.Response.Header.Set("Ferrite-Hint", versionHint)
	}
}

// acceptsDetails reports whether the client names the form of RFC 9457, and does not prefer plain JSON. Wildcards keep Ironic's forms.
func (r *request) acceptsDetails() bool {
	weights := acceptedWeights(r.ctx.Request.Header.PeekAll("Accept"))
	details := weights[detailsType]
	for _, name := range []string{"application/json", "application/*", "*/*"} { // the most specific one counts
		if plain, named := weights[name]; named {
			return details > 0 && details >= plain
		}
	}
	return details > 0
}

// acceptedWeights returns the q of each media type in the lines of the header Accept.
func acceptedWeights(lines [][]byte) map[string]float64 {
	weights := map[string]float64{}
	for _, line := range lines {
		for entry := range strings.SplitSeq(string(line), ",") {
			name, parameters, _ := mime.ParseMediaType(entry)
			weight, err := strconv.ParseFloat(parameters["q"], 64)
			if err != nil {
				weight = 1
			}
			weights[name] = weight
		}
	}
	return weights
}

// answerDetails writes a refusal in the form of RFC 9457.
func (r *request) answerDetails(status int, code, text string) {
	if code == errcode.NameNeedsVersion {
		text += " " + versionHint
	}

	title := http.StatusText(status)
	if status == http.StatusUnprocessableEntity {
		title = "Unprocessable Content" // net/http has the name from before RFC 9110
	}

	_ = r.marshal(status, wire.ErrorDetails{ // texts and a number always encode
		Type: "about:blank", Title: title, Status: status, Detail: cmp.Or(text, title),
		Code: code, Retry: errcode.RetryOf(code), RequestID: r.id,
	})
	r.ctx.SetContentType(detailsType)
}
