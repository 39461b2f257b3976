// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package users

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"math/rand/v2"
	"net"
	"net/http"
	"slices"
	"sync"
	"time"

	"ferrite/internal/errcode"
	"ferrite/test/safety/internal/advice"
	"ferrite/test/safety/internal/timeline"
	"ferrite/test/safety/internal/world"
)

// Config says whom the users ask, and about which machines.
type Config struct {
	Seed     uint64
	APIs     []string
	Command  func(args ...string) (output string, err error)
	Machines []*world.Machine
	Folder   string // for the files that commands read
	Log      *timeline.Log
}

// Crowd is all users.
type Crowd struct {
	cfg   Config
	http  *http.Client
	users []*user
}

// New returns users who have not asked for anything yet.
func New(cfg Config) *Crowd {
	c := &Crowd{cfg: cfg, http: &http.Client{
		Timeout: time.Minute, Transport: &http.Transport{MaxIdleConnsPerHost: len(cfg.Machines), DialContext: (&net.Dialer{Timeout: time.Second}).DialContext},
	}}
	for _, m := range cfg.Machines {
		c.users = append(c.users, &user{Crowd: c, Machine: m, rnd: world.Stream(cfg.Seed, 'u', m.Index)})
	}
	return c
}

// Enroll gives each machine its node. It returns the first error, because no fault has been injected yet.
func (c *Crowd) Enroll() error {
	for _, u := range c.users {
		if err := u.arrive(); err != nil {
			return fmt.Errorf("enrolling %v: %w", u.Machine, err)
		}
	}
	return nil
}

// Act runs errands until ctx ends.
func (c *Crowd) Act(ctx context.Context) {
	var acting sync.WaitGroup
	var attended []*world.Machine
	for _, u := range c.users {
		if !u.Pair.Unattended {
			attended = append(attended, u.Machine)
			acting.Go(func() { u.act(ctx) })
		}
	}
	for machines := range slices.Chunk(attended, rackSize) {
		r := &rack{Crowd: c, machines: machines, rnd: world.Stream(c.cfg.Seed, 'r', machines[0].Index)}
		acting.Go(func() { r.act(ctx) })
	}
	acting.Wait()
}

// Order runs the clients of the unattended machines. They begin no order once ctx has ended, and return at once when later has.
func (c *Crowd) Order(ctx, later context.Context) {
	var ordering sync.WaitGroup
	for _, u := range c.users {
		if u.Pair.Unattended {
			ordering.Go(func() { (&client{user: u}).act(ctx, later) })
		}
	}
	ordering.Wait()
}

// Finish is the operators' last work: they cancel all jobs and end all maintenance, so that nothing has an excuse to stay as it is.
func (c *Crowd) Finish() {
	var list struct {
		Jobs []struct{ UUID, State string }
	}
	_ = c.get("/v1/x/bulk?limit=1000", &list) // a job that goes on keeps its nodes busy, and the laws report that
	for _, job := range list.Jobs {
		if job.State == "running" {
			_, _ = c.call(http.MethodPost, "/v1/x/bulk/"+job.UUID+"/cancel", nil)
		}
	}
	var finishing sync.WaitGroup
	for _, u := range c.users {
		finishing.Go(func() { u.endMaintenance() })
	}
	finishing.Wait()
}

// End takes a last look at a machine and its node.
func (c *Crowd) End(machine int) (timeline.End, error) {
	u := c.users[machine]
	if u.Pair.Unattended { // a late rewind may have taken its last repairs out of the record
		u.acceptIfStopped()
	}
	return u.end()
}

var (
	errStale   = errors.New("the answer may be out of date")
	errMissing = errors.New("it does not exist")
)

// response is what a conductor has answered.
type response struct {
	status int
	code   string // of an error
	body   []byte
}

// call sends a request to any conductor that accepts the connection.
func (c *Crowd) call(method, path string, body any) (answer response, err error) {
	var text []byte
	if body != nil {
		if text, err = json.Marshal(body); err != nil {
			return response{}, err
		}
	}
	for _, i := range rand.Perm(len(c.cfg.APIs)) {
		if answer, err = c.callAt(method, c.cfg.APIs[i]+path, text); !world.Unsent(err) {
			break
		}
	}
	return answer, err
}

func (c *Crowd) callAt(method, url string, body []byte) (response, error) {
	q, err := http.NewRequest(method, url, bytes.NewReader(body))
	if err != nil {
		return response{}, err
	}
	q.Header.Set("X-OpenStack-Ironic-API-Version", "latest")
	q.Header.Set("Content-Type", "application/json")
	r, err := c.http.Do(q)
	if err != nil {
		return response{}, err
	}
	defer r.Body.Close()
	answer, err := io.ReadAll(r.Body)
	if r.Header.Get("Ferrite-Stale") != "" {
		err = errStale
	}
	return response{r.StatusCode, r.Header.Get(errcode.Header), answer}, err
}

// get reads a resource freshly.
func (c *Crowd) get(path string, into any) error {
	switch answer, err := c.call(http.MethodGet, path, nil); {
	case err != nil:
		return err
	case answer.status == http.StatusNotFound:
		return errMissing
	case answer.status != http.StatusOK:
		return fmt.Errorf("GET %s: %d %s", path, answer.status, answer.body)
	default:
		return json.Unmarshal(answer.body, into)
	}
}

// doubtful is how long after its last sign of life a request whose outcome is unknown may still be committed: longer than any pause.
const doubtful = 20 * time.Second

// result is what became of a request.
type result struct {
	outcome timeline.Outcome
	text    string
	code    string // of a refusal
}

func (c *Crowd) send(method, path string, body any) result {
	res, err := c.call(method, path, body)
	status, answer := res.status, res.body
	switch {
	case world.Unsent(err):
		return result{outcome: timeline.Refused, text: "(no conductor is reachable)"}
	case err != nil:
		return result{outcome: timeline.Unknown, text: err.Error()}
	case status == http.StatusOK && isUnchanged(answer): // like a refusal, it neither allows nor explains anything
		return result{outcome: timeline.Refused, text: "200 unchanged"}
	case status < http.StatusBadRequest:
		return result{outcome: timeline.Accepted}
	case status < http.StatusInternalServerError:
		return result{outcome: timeline.Refused, text: fmt.Sprint(status, " ", faultString(answer)), code: res.code}
	default:
		return result{outcome: timeline.Unknown, text: fmt.Sprint(status, " ", faultString(answer))}
	}
}

// isUnchanged reports whether a deployment was answered as the repeat of an earlier one.
func isUnchanged(answer []byte) bool {
	var deployment struct{ Unchanged bool }
	return json.Unmarshal(answer, &deployment) == nil && deployment.Unchanged
}

// faultString takes the text out of an error of Ironic's API, which is JSON inside of JSON.
func faultString(answer []byte) string {
	var outer struct {
		Message string `json:"error_message"`
	}
	var inner struct{ Faultstring string }
	if json.Unmarshal(answer, &outer) != nil || json.Unmarshal([]byte(outer.Message), &inner) != nil {
		return string(answer)
	}
	return inner.Faultstring
}

// run runs a command. Its exit code does not say whether a request was refused or lost.
func (c *Crowd) run(args ...string) result {
	out, err := c.cfg.Command(append(args, "--api", c.cfg.APIs[rand.IntN(len(c.cfg.APIs))])...)
	if err != nil {
		return result{outcome: timeline.Unknown, text: fmt.Sprintf("%q", out)}
	}
	return result{outcome: timeline.Accepted}
}

// settle completes the record of a request whose effect begins at once, or after the given time at most.
func (c *Crowd) settle(r *timeline.Request, res result, lag time.Duration) {
	r.Outcome, r.Answer, r.Answered = res.outcome, res.text, c.cfg.Log.Now()
	r.Barred = res.code == errcode.KeptOff && !advice.NamesFurtherObstacles(res.text)
	if r.Until = r.Answered + lag; res.outcome == timeline.Unknown {
		r.Until += doubtful
	}
}
