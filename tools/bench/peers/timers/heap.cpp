// A minimal timer loop. `heap PENDING COUNT` pops and pushes (time, value) pairs like
// tools/bench/bare-heap.ts, and prints the CPU time in ns.
#include <cstdint>
#include <cstdio>
#include <cstdlib>
#include <ctime>
#include <vector>

struct Timer {
  double time;
  int32_t node;
};

class Heap {
 public:
  explicit Heap(size_t capacity) : timers(capacity) {}

  const Timer& next() const { return timers[0]; }

  void push(Timer timer) {
    size_t i = count++;
    while (i > 0) {
      const size_t parent = (i - 1) / 4;
      if (timers[parent].time <= timer.time) break;
      timers[i] = timers[parent];
      i = parent;
    }
    timers[i] = timer;
  }

  void pop() {
    const Timer last = timers[--count];
    size_t i = 0;
    for (;;) {
      const size_t first = 4 * i + 1;
      if (first >= count) break;
      const size_t end = first + 4 < count ? first + 4 : count;
      size_t least = first;
      for (size_t child = first + 1; child < end; child++) {
        if (timers[child].time < timers[least].time) least = child;
      }
      if (timers[least].time >= last.time) break;
      timers[i] = timers[least];
      i = least;
    }
    timers[i] = last;
  }

 private:
  std::vector<Timer> timers;
  size_t count = 0;
};

/// Returns a delay of 1 to 1024 µs, from the same sequence as `Delays` in tools/bench/bare-heap.ts.
static double nextDelay() {
  static uint32_t state = 12345;
  state = (state * 1103515245u + 12345u) & 0x7fffffff;
  return 1 + ((state >> 12) & 1023);
}

int main(int, char** arguments) {
  constexpr int nodes = 5;
  const int pending = std::atoi(arguments[1]);
  const int count = std::atoi(arguments[2]);
  long fired[nodes] = {};
  const clock_t start = clock();
  Heap heap(pending + 1);
  for (int i = 0; i < pending; i++) heap.push({nextDelay(), i % nodes});
  for (int left = count; left > 0; left--) {
    const Timer timer = heap.next();
    heap.pop();
    fired[timer.node]++;
    heap.push({timer.time + nextDelay(), timer.node});
  }
  const double ns = double(clock() - start) / CLOCKS_PER_SEC * 1e9;
  std::printf("%.0f\n", ns);
  return fired[0] > 0 ? 0 : 1;
}
