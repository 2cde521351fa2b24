// Package recorder has the functions that ../instrumenter inserts into a solution. Each step becomes
// one line: the number of its site, and its values, separated by tabs. ../steps.ts reads the lines.
//
// Recording must not change the run. The package therefore never blocks, draws no random number
// and calls no method of the solution's types. Only one goroutine runs at a time, so it needs no
// locks.
package recorder

import (
	"reflect"
	"strconv"
	"strings"
)

var (
	// IsOn reports whether steps are recorded at present.
	IsOn = func() bool { return false }
	// Write receives each step. It must not keep the slice.
	Write func(step []byte)
)

// Unknown stands for a value that cannot be evaluated again without side effects.
type Unknown struct{}

// Held stands for an operand of Compare that was passed to Hold.
type Held struct{}

var (
	line []byte
	// The operands that Hold has received and Compare has not yet used, by site.
	held [][]string
)

func write(site int, values ...string) {
	line = strconv.AppendInt(line[:0], int64(site), 10)
	for _, value := range values {
		line = append(append(line, '\t'), value...)
	}
	line = append(line, '\n')
	Write(line)
}

// Texts formats values. The strings are empty if recording is off.
func Texts(values ...any) []string {
	texts := make([]string, len(values))
	for i := 0; i < len(values) && IsOn(); i++ {
		texts[i] = string(appendText(nil, reflect.ValueOf(values[i]), 0))
	}
	return texts
}

// Values records a step with any number of values.
func Values(site int, values ...any) {
	if IsOn() {
		write(site, Texts(values...)...)
	}
}

// Tuple records a step with at most one value. Several are joined, as in (1, true).
func Tuple(site int, values ...any) {
	if len(values) == 1 && reflect.TypeOf(values[0]) == reflect.TypeOf(Unknown{}) {
		Values(site)
	} else if len(values) < 2 {
		Values(site, values...)
	} else if IsOn() {
		write(site, "("+strings.Join(Texts(values...), ", ")+")")
	}
}

// Set records an assignment to a field.
func Set(site int, old string, value any) {
	if IsOn() {
		write(site, old, Texts(value)[0])
	}
}

// Test records a condition that is not a comparison, and returns its result.
func Test(site int, result bool) bool {
	if IsOn() {
		write(site, strconv.FormatBool(result))
	}
	return result
}

// Hold keeps an operand for Compare, and returns it.
func Hold[T any](site int, operand T) T {
	for len(held) <= site {
		held = append(held, nil)
	}
	held[site] = append(held[site], Texts(operand)[0])
	return operand
}

// Compare records a comparison, and returns its result.
func Compare(site int, result bool, left, right any) bool {
	var pending []string
	if site < len(held) {
		pending, held[site] = held[site], held[site][:0]
	}
	if !IsOn() {
		return result
	}
	operands, missing := Texts(left, right), []int{}
	for i, operand := range []any{left, right} {
		if _, ok := operand.(Held); ok {
			missing = append(missing, i)
		}
	}
	// The counts differ if two evaluations of this site have overlapped. The operands stay unknown.
	for i := 0; i < len(missing) && len(missing) == len(pending); i++ {
		operands[missing[i]] = pending[i]
	}
	write(site, strconv.FormatBool(result), operands[0], operands[1])
	return result
}

// Wait records the start of an RPC. Its result is only passed to Resume, to order the two calls.
func Wait(site int) struct{} {
	Values(site)
	return struct{}{}
}

// Resume records the end of an RPC, and returns its result.
func Resume[T any](_ struct{}, site int, result T) T {
	Values(site)
	return result
}
