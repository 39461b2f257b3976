// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package httpapi

import (
	"bytes"
	"net/http"

	"github.com/valyala/fasthttp"
)

// Files returns the headers and body of a dashboard file; web.File implements it. The body may be shared between responses.
type Files func(name string, acceptsGzip bool) (header map[string]string, body []byte, found bool)

// serveDashboard answers requests for /ui and reports whether this was one. The files hold no data, so they need no credentials.
func (s *Server) serveDashboard(ctx *fasthttp.RequestCtx) bool {
	rest, ok := bytes.CutPrefix(ctx.URI().PathOriginal(), []byte("/ui"))
	switch {
	case !ok || s.cfg.Dashboard == nil || len(rest) > 0 && rest[0] != '/':
		return false
	case !ctx.IsGet() && !ctx.IsHead():
		ctx.Error("The dashboard's files take GET and HEAD only.\n", http.StatusMethodNotAllowed)
		ctx.Response.Header.Set("Allow", "GET, HEAD")
	case len(rest) == 0:
		ctx.SetStatusCode(http.StatusFound)
		ctx.Response.Header.Set("Location", "ui/") // relative, to keep a proxy's path prefix
	default:
		header, body, found := s.cfg.Dashboard(string(rest[1:]), ctx.Request.Header.HasAcceptEncoding("gzip"))
		if !found {
			ctx.Error("No such file. The dashboard is at /ui/; reload it after an upgrade.\n", http.StatusNotFound)
			break
		}
		for name, value := range header {
			ctx.Response.Header.Set(name, value)
		}
		ctx.Response.SetBodyRaw(body)
	}
	return true
}
