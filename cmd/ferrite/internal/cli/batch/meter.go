// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package batch

import (
	"fmt"
	"io"
	"sync"
	"time"

	"github.com/spf13/cobra"
	"github.com/vbauerster/mpb/v8"

	"ferrite/client"
	"ferrite/cmd/ferrite/internal/cli/ui"
)

const (
	lineInterval = time.Minute      // in a pipe
	firstGuess   = 10 * time.Second // refusals come at once, and say nothing about the work
	longWork     = time.Minute      // less than this is not announced
)

// counts says how far a command has come.
type counts struct {
	total, done, failed, underWay int // done includes failed

	waveSize int
	interval time.Duration
}

// progress counts a node under way as half done.
func (c counts) progress() float64 { return float64(c.done) + float64(c.underWay)/2 }

// moment is how far a command had come at some time.
type moment struct {
	counts
	elapsed time.Duration
}

// steady finds the moment since which the pace has been about the present one, because a job's window may grow or shrink.
type steady struct{ since, changed moment }

func (s *steady) see(now moment) {
	startsMore := now.waveSize == 0 && now.done+now.underWay < now.total
	if startsMore && differs(now.underWay, s.changed.underWay) {
		s.since, s.changed = s.changed, now
	}
}

// differs reports whether one number is more than a quarter above the other.
func differs[T int | time.Duration](a, b T) bool { return 4*max(a, b) > 5*min(a, b) }

// left estimates the rest of the time from the pace since a moment. It is 0 before the first result after that.
func (c counts) left(elapsed time.Duration, since moment) time.Duration {
	gained := c.progress() - since.progress()
	if c.done == since.done || gained <= 0 {
		return 0
	}
	left := time.Duration(float64(elapsed-since.elapsed) * (float64(c.total) - c.progress()) / gained)
	if c.waveSize == 0 {
		return left
	}
	wavesLeft := (c.total - c.done - c.underWay + c.waveSize - 1) / c.waveSize
	return max(left, time.Duration(wavesLeft)*c.interval)
}

func (c counts) String() string {
	text := fmt.Sprintf("%d of %d done", c.done, c.total)
	if c.failed > 0 {
		text += fmt.Sprintf(" (%d failed)", c.failed)
	}
	return fmt.Sprintf("%s, %d under way", text, c.underWay)
}

// roughly words an estimate.
func roughly(d time.Duration) string {
	if d < 100*time.Minute {
		return fmt.Sprintf("about %.0f min", max(1, d.Minutes()))
	}
	return fmt.Sprintf("about %.0f h", d.Hours())
}

// Meter shows how far a command with many nodes has come: as a bar on a terminal, and as a line every minute elsewhere. It says once how
// long a long command will take.
type Meter struct {
	above io.Writer // its lines go above the bar
	notes io.Writer // the same, but silent if the output is for a program
	what  string
	bar   *mpb.Bar // nil = there is none
	stops []func()
	full  sync.Once

	mu     sync.Mutex // guards the fields below
	counts counts
	began  time.Time
}

// NewMeter begins to show the progress of some nodes. Steps may be nil. output is the command's format.
func NewMeter(c *cobra.Command, what string, total int, steps *Steps, output string) *Meter {
	return newMeter(c, what, total, steps, output, true)
}

func newMeter(c *cobra.Command, what string, total int, steps *Steps, output string, ownsTerminal bool) *Meter {
	log := c.ErrOrStderr()
	m := &Meter{above: log, notes: io.Discard, what: what, counts: counts{total: total}, began: time.Now()}
	mayDraw := ownsTerminal && ui.IsTerminal(log)
	switch {
	case !mayDraw:
	case total > 1:
		m.draw(steps)
	case steps == nil:
		m.stops = append(m.stops, ui.SayWaiting(log, ui.QuietWait, what))
	}

	if output == "table" {
		m.notes = m.above
	}
	stop, ended := make(chan struct{}), make(chan struct{})
	go func() {
		defer close(ended)
		m.tell(stop, !mayDraw)
	}()
	m.stops = append(m.stops, func() { close(stop) }, func() { <-ended })
	return m
}

func (m *Runner) newMeter(c *cobra.Command, what string, total int) *Meter {
	meter := newMeter(c, what, total, m.Steps, m.Output, !m.RunsHooks()) // a bar would overwrite what hooks print
	meter.change(func(c *counts) { c.waveSize, c.interval = m.job.waveSize, m.job.interval })
	return meter
}

func (m *Meter) draw(steps *Steps) {
	bars := ui.NewBars(m.above, 40, 100*time.Millisecond)
	options := []mpb.BarOption{mpb.BarRemoveOnComplete()}
	if steps != nil {
		options = append(options, mpb.BarExtender(steps, false))
	}
	m.above, m.bar = bars, ui.AddCounter(bars, "  "+m.what, m.counts.total, options...)
	m.stops = append(m.stops, func() {
		if !m.bar.Completed() {
			m.bar.Abort(true)
		}
		bars.Wait()
	})
}

// Finish ends the display.
func (m *Meter) Finish() {
	for _, stop := range m.stops {
		stop()
	}
}

// tell writes the lines until stop is closed.
func (m *Meter) tell(stop <-chan struct{}, everyMinute bool) {
	ticker := time.NewTicker(time.Second)
	defer ticker.Stop()
	var pace steady
	var announced moment // its elapsed is the whole time that was announced last; 0 = none was
	lineAt := time.Now()
	for {
		select {
		case <-stop:
			return
		case <-ticker.C:
		}
		m.mu.Lock()
		c, elapsed := m.counts, time.Since(m.began)
		m.mu.Unlock()

		pace.see(moment{c, elapsed})
		left := c.left(elapsed, pace.since)
		isOutdated := differs(elapsed+left, announced.elapsed) && pace.changed.done > announced.done
		hasSample := elapsed >= firstGuess && 2*c.done >= c.underWay // the quickest machines alone would mislead
		switch {
		case (announced.elapsed == 0 || isOutdated) && hasSample && left >= longWork:
			announced = moment{c, elapsed + left}
			fmt.Fprintf(m.notes, "%s will take %s more%s\n", ui.Plain(m.what), roughly(left), c.advice())
		case everyMinute && time.Since(lineAt) >= lineInterval:
			lineAt = lineAt.Add(lineInterval)
			line := c.String()
			if hasSample && left >= longWork { // the slowest machines come last, so a short rest would be a false promise
				line += ", " + roughly(left) + " left"
			}
			fmt.Fprintf(m.notes, "%s  %s: %s\n", time.Now().Format("15:04:05"), ui.Plain(m.what), line)
		}
	}
}

// advice names the flags that change the duration.
func (c counts) advice() string {
	switch {
	case c.done+c.underWay == c.total:
		return ""
	case c.waveSize > 0:
		return fmt.Sprintf(" in waves of %d; --wave-size and --interval change that", c.waveSize)
	default:
		return fmt.Sprintf(" with %d nodes at once; --fanout changes that", c.underWay)
	}
}

func (m *Meter) change(change func(*counts)) {
	m.mu.Lock()
	defer m.mu.Unlock()
	change(&m.counts)
	if m.bar != nil {
		m.bar.SetCurrent(int64(m.counts.done))
	}
}

// sayFull quotes the first refusal by a limit on concurrent work.
func (m *Meter) sayFull(refusal error) {
	m.full.Do(func() { fmt.Fprintln(m.notes, "further nodes wait for room:", wholeReason(refusal, "")) })
}

func (m *Meter) begin() { m.change(func(c *counts) { c.underWay++ }) }

func (m *Meter) end(err error) {
	m.change(func(c *counts) {
		c.underWay--
		c.done++
		if err != nil {
			c.failed++
		}
	})
}

// ShowJob takes the counts from a job.
func (m *Meter) ShowJob(j *client.Job) {
	m.change(func(c *counts) {
		c.total, c.underWay = j.Counts.Total, j.Counts.Running
		c.failed = j.Counts.Failed + j.Counts.Unconfirmed
		c.done = j.Counts.Succeeded + c.failed
		c.waveSize, c.interval = j.WaveSize, time.Duration(j.Interval*float64(time.Second))

		if began := time.Now().Add(-j.UpdatedAt.Sub(j.CreatedAt)); began.Before(m.began) { // the job is older than the command
			m.began = began
		}
	})
}
