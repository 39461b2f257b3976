// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package httpapi

import (
	"net/http"

	"github.com/valyala/fasthttp"

	"ferrite/internal/errcode"
)

// internal serves the non-Ironic paths: health, metrics, the dashboard and the OpenAPI document, without auth and version headers.
func (s *Server) internal(ctx *fasthttp.RequestCtx) bool {
	switch string(ctx.URI().PathOriginal()) { // as sent: a proxy that hides /metrics hides it all
	case "/healthz":
		ctx.SetContentType("text/plain; charset=utf-8")
		ctx.SetBodyString("ok\n")
	case "/readyz":
		ctx.SetContentType("text/plain; charset=utf-8")
		if s.cfg.Health != nil {
			if err := s.cfg.Health.Ready(); err != nil {
				ctx.SetStatusCode(http.StatusServiceUnavailable)
				setCode(ctx, errcode.Unavailable)
				ctx.SetBodyString(err.Error() + "\n")
				return true
			}
			if ails := s.cfg.Health.Ails(); ails != "" {
				ctx.SetBodyString("ready, but " + ails + "\n")
				return true
			}
		}
		ctx.SetBodyString("ready\n")
	case "/openapi.json":
		doc, err := s.openAPI()
		if err != nil {
			ctx.Error(err.Error(), http.StatusInternalServerError)
			return true
		}
		ctx.SetContentType("application/json")
		ctx.Response.SetBodyRaw(doc)
	case "/metrics", "/metrics/sensors":
		if s.metrics == nil || s.auth.CheckHost(ctx) != nil {
			return false
		}
		if string(ctx.URI().PathOriginal()) == "/metrics" || s.admitScraper(ctx) {
			s.metrics(ctx)
		}
	default:
		return s.serveHealthcheck(ctx) || s.serveDashboard(ctx)
	}
	return true
}
