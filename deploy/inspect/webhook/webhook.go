// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package webhook

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"net/url"
	"time"

	"ferrite/internal/netutil/trust"
	"ferrite/internal/sched/ctxtime"
)

// Call sends GET to args["url"]. It retries after a connection error, 429 or 5xx, and follows no redirect.
func Call(ctx context.Context, args map[string]any) error {
	target, _ := args["url"].(string)
	q, err := http.NewRequestWithContext(ctx, http.MethodGet, target, nil)
	if err != nil || q.URL.Host == "" || q.URL.Scheme != "http" && q.URL.Scheme != "https" {
		return errors.New("the url of an api-call action is not an http or https URL")
	}
	headers, _ := args["headers"].(map[string]any)
	for name, v := range headers {
		q.Header.Set(name, fmt.Sprint(v))
	}
	transport := &http.Transport{DisableKeepAlives: true}
	proxies, _ := args["proxies"].(map[string]any)
	if proxy, _ := proxies[q.URL.Scheme].(string); proxy != "" {
		transport.Proxy = func(*http.Request) (*url.URL, error) { return url.Parse(proxy) }
	}
	client := &http.Client{
		Transport: trust.Follow(transport, trust.File("")), Timeout: seconds(max(bounded(args["timeout"], 5, 30), 0.1)),
		CheckRedirect: func(*http.Request, []*http.Request) error { return http.ErrUseLastResponse },
	}
	pause, retries := seconds(bounded(args["backoff_factor"], 0.3, 2)), int(bounded(args["retries"], 3, 5))
	for try := 0; ; try++ {
		again, err := send(client, q)
		if !again || try == retries {
			return err
		}
		if !ctxtime.Sleep(ctx, pause<<try) {
			return ctx.Err()
		}
	}
}

func send(client *http.Client, q *http.Request) (again bool, err error) {
	a, err := client.Do(q)
	if err != nil {
		return true, fmt.Errorf("the server of an api-call action gave no answer within %s: check its address and certificate", client.Timeout)
	}
	_ = a.Body.Close() // only the status counts
	if a.StatusCode < http.StatusMultipleChoices {
		return false, nil
	}
	again = a.StatusCode == http.StatusTooManyRequests || a.StatusCode >= http.StatusInternalServerError
	return again, fmt.Errorf("the server of an api-call action answered %d: wanted 2xx", a.StatusCode)
}

// bounded reads an optional number between 0 and most. The node stays locked during the call, so every wait has a limit.
func bounded(v any, fallback, most float64) float64 {
	if n, ok := v.(float64); ok {
		return min(max(n, 0), most)
	}
	return fallback
}

func seconds(n float64) time.Duration { return time.Duration(n * float64(time.Second)) }
