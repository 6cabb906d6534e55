"""What the Python scenarios share."""
import os, subprocess, sys, time, traceback

HOST, PORT, URL = os.environ["REDIS_HOST"], int(os.environ["REDIS_PORT"]), os.environ["REDIS_URL"]
HERE = os.path.dirname(os.path.abspath(__file__))
children, faults = [], []


def same(what, got, wanted):
    if got != wanted:
        raise AssertionError(f"{what}: got {str(got)[:120]}, wanted {str(wanted)[:80]}")


def until(what, condition, seconds=60):
    end = time.time() + seconds
    while not condition():
        if any(child.poll() is not None for child in children):
            raise AssertionError(f"{what}: the worker has exited")
        if time.time() > end:
            raise AssertionError(f"{what}: not within {seconds} s")
        time.sleep(0.2)


def spawn(*args):
    children.append(subprocess.Popen([sys.executable, *args], env={**os.environ, "PYTHONPATH": HERE}))
    return children[-1]


def stop(child):
    children.remove(child)
    child.terminate()
    child.wait(60)


def main(*steps):
    """Runs every step, even after one has failed: the first fault must not hide the next."""
    for step in steps:
        try:
            step()
            print("step ok:", step.__name__)
        except Exception as e:
            traceback.print_exc()
            faults.append(f"{step.__name__}: {type(e).__name__}: {' '.join(str(e).split())[:160]}")
            print("step failed:", faults[-1])
    print("CAUSE: " + " | ".join(faults) if faults else "SCENARIO OK", flush=True)
    os._exit(1 if faults else 0)
