# Called after a run of tests: prints the CPU model and the time, which compares only on the same processor.
# usage: duration.sh SECONDS
set -eu
export LC_ALL=C

# lscpu also knows the names of ARM processors.
model=$({ lscpu || cat /proc/cpuinfo; } 2>/dev/null | sed -n 's/^[Mm]odel name[[:space:]]*: *//p' | head -n 1)
echo "CPU: ${model:-unknown model}, $(nproc 2>/dev/null || getconf _NPROCESSORS_ONLN) cores"
echo "time: $(($1 / 60)) min $(($1 % 60)) s"
