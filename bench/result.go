// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package bench

import (
	"cmp"
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"slices"
)

// Spread is the median, least and greatest of several rounds.
type Spread struct {
	Median float64 `json:"median"`
	Min    float64 `json:"min"`
	Max    float64 `json:"max"`
}

// SpreadOf returns the median, minimum and maximum of v.
func SpreadOf(v []float64) Spread {
	if len(v) == 0 {
		return Spread{}
	}
	s := slices.Clone(v)
	slices.Sort(s)
	m := s[len(s)/2]
	if len(s)%2 == 0 {
		m = (m + s[len(s)/2-1]) / 2
	}
	return Spread{Median: m, Min: s[0], Max: s[len(s)-1]}
}

// times scales a spread.
func (s Spread) times(f float64) Spread { return Spread{s.Median * f, s.Min * f, s.Max * f} }

// Figures every power sync row has; other figures have names of their own, with their unit at the end.
const (
	figRate = "nodes_per_s"
	figCPU  = "cpu_us_per_node"
)

// Row is what one contender did. What was not measured is null.
type Row struct {
	Name    string            `json:"name"`
	Rate    *Spread           `json:"nodes_per_s"`
	CPU     *Spread           `json:"cpu_us_per_node"`
	RSS     *int64            `json:"rss_anon_bytes"`
	Allocs  *float64          `json:"allocs_per_node"`
	Nodes   int               `json:"nodes,omitempty"` // where it is not the report's number of BMCs
	Figures map[string]Spread `json:"figures,omitempty"`
	Note    string            `json:"note,omitempty"`

	rounds map[string][]float64 // what was measured, by figure and round
}

// add notes one round's figure.
func (x *Row) add(figure string, v float64) {
	if x.rounds == nil {
		x.rounds = map[string][]float64{}
	}
	x.rounds[figure] = append(x.rounds[figure], v)
}

// set is add for a figure that is measured only once.
func (x *Row) set(figure string, v float64) *Row {
	x.add(figure, v)
	return x
}

// sum makes the spreads of what was measured.
func (x *Row) sum() {
	for figure, v := range x.rounds {
		s := SpreadOf(v)
		switch figure {
		case figRate:
			x.Rate = &s
		case figCPU:
			x.CPU = &s
		default:
			if x.Figures == nil {
				x.Figures = map[string]Spread{}
			}
			x.Figures[figure] = s
		}
	}
}

// spread summarizes the rounds of a figure so far.
func (x *Row) spread(figure string) Spread { return SpreadOf(x.rounds[figure]) }

// figure finds one by name.
func (x *Row) figure(name string) (Spread, bool) {
	switch {
	case name == figRate && x.Rate != nil:
		return *x.Rate, true
	case name == figCPU && x.CPU != nil:
		return *x.CPU, true
	case name == figAllocs && x.Allocs != nil:
		return Spread{*x.Allocs, *x.Allocs, *x.Allocs}, true
	}
	s, ok := x.Figures[name]
	return s, ok
}

// Ratio compares a figure of two contenders, round by round: a's divided by b's.
type Ratio struct {
	A      string  `json:"a"`
	B      string  `json:"b"`
	Figure string  `json:"figure"`
	Median float64 `json:"median"`
	Min    float64 `json:"min"`
	Max    float64 `json:"max"`
}

// Goal is a figure or a ratio with its limit. The median is judged.
type Goal struct {
	What     string  `json:"what"`
	Measured Spread  `json:"measured"`
	AtMost   float64 `json:"at_most"`
	Met      bool    `json:"met"`
}

// Curve is a line of a plot.
type Curve struct {
	Name   string    `json:"name"`
	X      []float64 `json:"x"`
	Y      []float64 `json:"y"`
	Colour int       `json:"colour,omitempty"` // related curves share a colour; 0 = its own
	Dashed bool      `json:"dashed,omitempty"`
}

// Chart is a plot that goes with a report.
type Chart struct {
	Name   string  `json:"name"` // end of the file's name
	Title  string  `json:"title"`
	X      string  `json:"x"`
	Y      string  `json:"y"`
	LogX   bool    `json:"log_x,omitempty"`
	Share  bool    `json:"share,omitempty"` // Y goes from 0 to 1
	Steps  bool    `json:"steps,omitempty"` // a value holds until the next point; X is time, and begins shortly before anything happens
	Curves []Curve `json:"curves"`
}

// Report is one run.
type Report struct {
	Bench    string            `json:"bench"`
	BMCs     int               `json:"bmcs"`
	Rounds   int               `json:"rounds"`
	Set      string            `json:"set,omitempty"` // Quick, or "" = of full length
	Machine  string            `json:"machine"`
	Versions map[string]string `json:"versions"`
	Command  string            `json:"command"`
	Date     string            `json:"date"`
	Load     string            `json:"load"` // load average as it began: other work makes figures worse
	Results  []*Row            `json:"results"`
	Ratios   []Ratio           `json:"ratios"`
	Goals    []Goal            `json:"goals,omitempty"`
	Charts   []Chart           `json:"charts,omitempty"`
	Notes    []string          `json:"notes,omitempty"`

	Capacities []Capacity `json:"capacities,omitempty"` // one for each fleet of a paced sweep
}

// row adds a contender.
func (r *Report) row(name, note string) *Row {
	x := &Row{Name: name, Note: note}
	r.Results = append(r.Results, x)
	return x
}

// nodes returns a contender's node count.
func (r *Report) nodes(x *Row) int {
	return cmp.Or(x.Nodes, r.BMCs)
}

// find is a contender by name.
func (r *Report) find(name string) *Row {
	for _, x := range r.Results {
		if x.Name == name {
			return x
		}
	}
	return nil
}

// compare adds the ratio of a's to b's figure, if it has one. A contender that is nil has not taken part.
func (r *Report) compare(a, b *Row, figure string) {
	if a == nil || b == nil {
		return
	}
	if len(a.rounds[figure]) > 0 && len(b.rounds[figure]) > 0 {
		s := ratioOf(a, b, figure)
		r.Ratios = append(r.Ratios, Ratio{A: a.Name, B: b.Name, Figure: figure, Median: s.Median, Min: s.Min, Max: s.Max})
	}
}

// ratioOf divides a's figure by b's, round by round; a contender that did not take part in every round is compared by medians. Rounds in
// which b's figure is 0 have no ratio.
func ratioOf(a, b *Row, figure string) Spread {
	va, vb := a.rounds[figure], b.rounds[figure]
	if len(va) != len(vb) {
		sa, median := SpreadOf(va), SpreadOf(vb).Median
		va, vb = []float64{sa.Min, sa.Median, sa.Max}, []float64{median, median, median}
	}
	var v []float64
	for i := range va {
		if vb[i] != 0 {
			v = append(v, va[i]/vb[i])
		}
	}
	return SpreadOf(v)
}

// goal judges a measurement. One that this system cannot make is 0, and does not meet its goal.
func (r *Report) goal(what string, measured Spread, most float64) {
	r.Goals = append(r.Goals, Goal{What: what, Measured: measured, AtMost: most, Met: measured.Median != 0 && measured.Median <= most})
}

// sum makes all spreads.
func (r *Report) sum() {
	for _, x := range r.Results {
		x.sum()
	}
}

// Quick is the Set of short runs, which show that a bench works and little else.
const Quick = "quick"

// base is a report's file name without its extension: the bench, the number of BMCs if it has one, and its set.
func (r *Report) base() string {
	name := r.Bench
	if r.BMCs > 0 {
		name += fmt.Sprintf("-%d", r.BMCs)
	}
	if r.Set != "" {
		name += "-" + r.Set
	}
	return name
}

// Save writes JSON, Markdown, a file for benchstat, and plots into a folder; it returns the Markdown file's name. A report with a beside
// label (such as "worse") gets its own name, overwrites no baseline and never becomes one.
func (r *Report) Save(dir, beside string) (string, error) {
	if err := os.MkdirAll(dir, 0o755); err != nil {
		return "", err
	}
	base := filepath.Join(dir, r.base())
	if beside != "" {
		base += "-" + beside
	}
	doc, err := json.MarshalIndent(r, "", "  ")
	if err != nil {
		return "", err
	}
	for end, text := range map[string][]byte{".json": append(doc, '\n'), ".md": []byte(r.Markdown()), ".benchstat.txt": []byte(r.Benchstat())} {
		if err := os.WriteFile(base+end, text, 0o644); err != nil {
			return "", err
		}
	}
	for _, c := range r.Charts {
		if err := c.Draw(base); err != nil {
			return "", err
		}
	}
	others := append(r.contenders(), r.goalChart()...)
	if len(r.Charts)+len(others) == 0 {
		others = r.timeChart()
	}
	for _, d := range others {
		if err := d.Draw(base); err != nil {
			return "", err
		}
	}
	return base + ".md", nil
}
