"""fio's options by what the comparison does with them. One that is not listed here is refused."""

import difflib

from bench.common.processes import BenchError

ALIASES = {
    "readwrite": "rw", "blocksize": "bs", "blocksize_range": "bsrange", "ba": "blockalign", "fileoffset": "offset",
    "nr_files": "nrfiles", "ratemin": "rate_min", "timeout": "runtime", "io_limit": "io_size",
    "wait_for_previous": "stonewall", "allrandrepeat": "randrepeat"}
# Passed on to fio, if the value matches. For objects the order of the names means nothing.
_SWITCH, _PERCENT, _DECIMAL = "[01]", r"(100|\d\d?)", r"\d{1,3}(\.\d{1,9})?"
PASSED_TO_BOTH = {
    "zero_buffers": _SWITCH, "refill_buffers": _SWITCH, "scramble_buffers": _SWITCH, "randrepeat": _SWITCH,
    "randseed": r"\d{1,18}|0x[0-9a-f]{1,15}", "buffer_compress_percentage": _PERCENT, "dedupe_percentage": _PERCENT,
    "thinktime_blocks": r"[1-9]\d{0,8}", "rate_process": "linear|poisson",
    "random_distribution": rf"random|normal|(zipf|pareto|normal)(:{_DECIMAL}){{1,2}}"
                           rf"|zoned(:{_PERCENT}/{_PERCENT}?){{1,64}}"}
PASSED_TO_VOLUME = {
    "norandommap": _SWITCH, "softrandommap": _SWITCH, "end_fsync": _SWITCH, "rw_sequencer": "sequential|identical",
    "percentage_random": rf"{_PERCENT}(,{_PERCENT})?", "random_generator": "tausworthe|tausworthe64|lfsr"}
# The options whose values are looked at. The values of all others are dropped unread: they may hold a secret.
READ = frozenset((*PASSED_TO_BOTH, *PASSED_TO_VOLUME, *"""
    name rw rwmixread rwmixwrite bs bsrange bssplit blockalign kb_base iodepth numjobs ioengine direct buffered size
    filesize nrfiles offset offset_increment fsync fdatasync sync rate rate_iops rate_min rate_iops_min thinktime
    latency_target latency_percentile max_latency stonewall""".split()))
# A name that ends in * stands for all that begin so.
REPLACED = {
    "the job runs on the comparison's own targets, and nothing that it names is opened":
        "filename directory opendir filename_format unique_filename filetype uri",
    "every run lasts --seconds, and is repeated":
        "runtime time_based loops io_size number_ios fill_device fill_fs steadystate* ss ss_* exitall exit_what",
    "the section waits for all before it, as with stonewall": "wait_for",
}
LEFT_OUT = {
    "no program of a job is run": "exec_prerun exec_postrun program arguments grace_time std_redirect",
    "the sections of a group start together, and are measured from their start": "startdelay ramp_time ramp_size",
    "the comparison makes its own report and writes no logs":
        """description group_reporting new_group stats per_job_logs write_bw_log write_lat_log write_iops_log
        write_hist_log write_iolog log_* bwavgtime iopsavgtime clat_percentiles lat_percentiles slat_percentiles
        percentile_list significant_figures disk_util gtod_* disable_* unified_rw_reporting unit_base clocksource
        block_error_percentiles job_start_clock_id""",
    "data is not verified": "verify* do_verify experimental_verify trim_*",
    "any error fails the run": "continue_on_error ignore_error error_dump exitall_on_error",
    "there is no filesystem, and all data is written beforehand":
        """openfiles file_service_type file_append lockfile fallocate fadvise_hint invalidate overwrite pre_read
        create_* allow_file_create allow_mounted_write unlink unlink_each_loop fsync_on_close end_syncfs
        sync_file_range write_barrier write_hint atomic""",
    "the machine and fio's processes are not tuned":
        """thread threads comm nice prio prioclass priohint cpumask cpus_allowed* numa_* cgroup* uid gid ioscheduler
        lockmem mem iomem iomem_align mem_align hugepage-size""",
    "each section runs at its own pace":
        "flow flow_* thinktime_* thinkcycles rate_cycle ratecycle rate_ignore_thinktime rwmixcycle",
    "the depth stays fixed": "latency_window latency_run",
    "requests are whole sectors, with one set of sizes for each direction":
        "bs_unaligned blocksize_unaligned bs_is_seq_rand offset_align",
    "the comparison has no such pattern of data or offsets":
        "buffer_pattern buffer_compress_chunk dedupe_* sprandom spr_* random_sequence_stride",
    "neither side has zones or placement":
        """zone* read_beyond_wp max_open_zones job_max_open_zones ignore_zone_limits recover_zbd_write_error
        write_zone_remainder fdp* dataplacement data_placement plid* dp_scheme""",
    "the job's engine is not used, nor any host that it names":
        """iodepth_batch* iodepth_low io_submit_mode serialize_overlap hipri* fixedbufs registerfiles sqthread_poll*
        nonvectored force_async uncached nowait userspace_reap cmdprio* cmd_type num_range md_per_io_size pi_act pi_chk
        apptag* write_mode sg_write_mode readfua writefua http_* https hostname port protocol proto listen pingpong
        interface ttl nodelay window_size mss verb bindname clustername clientname rbdname pool conf cont busy_poll
        touch_objects volume brick namenode hdfs* chunk_size object_class nfs_url initiator libblkio_* xnvme_*
        gpu_dev_id* cuda_io rocm_io cpuload cpumode cpuchunks exit_on_io_done donorname inplace skip_bad stat_type""",
}
REFUSED = {
    "a trace is not replayed; describe its load with rw and bssplit": "read_iolog* replay_* merge_blktrace_*",
    "fio's profiles make jobs of their own; write the job out": "profile",
}
SYNCHRONOUS_ENGINES = frozenset("sync psync vsync pvsync pvsync2 mmap splice http".split())
ENGINES_WITHOUT_DATA = frozenset("""
    cpuio exec net netsplice rdma null cpp_null page_fault falloc ftruncate e4defrag filecreate filestat filedelete
    dircreate dirstat dirdelete""".split())


def reason(table: dict[str, str], name: str) -> str | None:
    """Why one of the tables above lists an option; None if it does not."""
    if name in READ:
        return None
    return next((why for why, names in table.items() for one in names.split()
                 if name == one or one.endswith("*") and name.startswith(one[:-1])), None)


def accepted(written: str) -> str:
    """The main name of an option that a job may have."""
    name = ALIASES.get(written, written)
    if why := reason(REFUSED, name):
        raise BenchError(f"{written} is refused: {why}")
    if name in READ or reason(REPLACED | LEFT_OUT, name):
        return name
    known = [*READ, *ALIASES, *" ".join((REPLACED | LEFT_OUT).values()).replace("*", "").split()]
    near = difflib.get_close_matches(written.lower(), known, 1, 0.75)
    raise BenchError(f"unknown option {written!r}; {f'did you mean {near[0]}?' if near else 'remove it'}")
