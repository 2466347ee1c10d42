"""Website assets: the same small files read again and again by many."""

from bench.compare import fio, mounts, web
from bench.compare.at_rate import job_points
from bench.compare.model import MIB, OBJECT, VOLUME, Fact, Load, Point, Row, Workload
from bench.compare.numbers import size
from bench.compare.targets import sweep

VOLUME_BYTES = 256 * MIB


class Site:
    """The other ways to hand out the job's assets: by the website endpoint, and by nginx."""

    def __init__(self, asset):
        self.visitors, self.count = asset.at_once, asset.count
        self.loads = self.endpoint, self.served, self.first = [
            Load(name, title.format(size(asset.objects.bytes)), "randread", asset.objects.bytes) for name, title in (
                ("endpoint", "an asset of {} from the website endpoint"),
                ("served", "an asset of {} handed out by nginx"),
                ("first", "the first read of an asset of {} by anybody, out of the page cache"))]

    def _before_bucket(self, stage, files):
        nginx = stage.once("nginx-cache", lambda: web.caching_bucket(stage, self.served, self.count))
        return nginx.measure(stage, nginx.job(stage, self.served, self.visitors, self.count), files, stage.pids(OBJECT))

    def _from_website(self, level):
        def measure(stage, files):
            job = web.website_job(stage, self.endpoint, level, self.count)
            return fio.measure(stage, job, files, pids=stage.pids(OBJECT))
        return Point(self.endpoint, OBJECT, level, measure, "unsigned, from the website endpoint")

    def _first_from_bucket(self, stage, files):
        stage.forget(stage.data)
        if stage.public():
            job = web.website_job(stage, self.first, self.visitors, self.count)
        else:
            job = stage.bucket.job(self.first, self.visitors, stage.seconds, self.count)
        job = web.first_visit(job, self.first, self.visitors, self.count)
        return fio.measure(stage, job, files, pids=stage.pids(OBJECT))

    def _server_on_volume(self, stage):
        def serve():
            folder = mounts.volume(stage, "assets", VOLUME_BYTES, "ext4")
            return folder, web.serving_folder(stage, folder, self.served, self.count)
        return stage.once("nginx-folder", serve)

    def _on_volume(self, stage, files):
        _, nginx = self._server_on_volume(stage)
        return nginx.measure(stage, nginx.job(stage, self.served, self.visitors, self.count), files, stage.pids(VOLUME))

    def _first_on_volume(self, stage, files):
        folder, nginx = self._server_on_volume(stage)
        stage.forget(folder)
        job = nginx.job(stage, self.first, self.visitors, self.count)
        job = web.first_visit(job, self.first, self.visitors, self.count)
        return nginx.measure(stage, job, files, stage.pids(VOLUME))

    def points(self, stage):
        out = [self._from_website(level) for level in stage.levels(self.visitors)] if stage.public() else []
        if stage.quick:
            return out
        on_volume = "nginx on ext4 on the attached volume"
        out += [Point(self.served, OBJECT, self.visitors, self._before_bucket, "nginx as a cache before the bucket"),
                Point(self.served, VOLUME, self.visitors, self._on_volume, on_volume),
                Point(self.first, VOLUME, self.visitors, self._first_on_volume, on_volume)]
        if stage.ours(OBJECT):  # what others keep in memory cannot be taken away from them
            out.append(Point(self.first, OBJECT, self.visitors, self._first_from_bucket,
                             "from the website endpoint" if stage.public() else "signed, from the bucket"))
        return out


def facts(stage):
    if stage.public():
        return []
    return [Fact("the website endpoint", "was not tried: the bucket could not be opened to everybody")]


def row(job):
    asset, fill = job.operation("asset", "a read of one asset of {size}", "asset read"), job.fill()
    part, site = asset.part(100, rate_per_second=200, clients=24, cached_share=0.95), Site(asset)

    def points(stage):
        return [*sweep(stage, asset), *site.points(stage), *job_points([part])]
    return Row(
        name="website",
        need="website assets",
        title="Website assets",
        conventional=OBJECT,
        conventional_words="object + CDN",
        reason="A bucket serves files without a web server.",
        question="A page's images and scripts are read by everybody and changed by nobody. Who should hand "
                 "them out?",
        what=(
            f"Objects: each visitor GETs assets of {size(asset.objects.bytes)} over HTTP, picked at random; they come "
            "from the page cache after the first time (warm). Signed, and unsigned "
            "from the bucket's website endpoint.",
            "Volume: each visitor reads as much at random places, from the page cache too. The web server "
            "that would stand in front of the volume is left out, which flatters it.",
            "Full form: nginx hands out the same files, once as a cache before the bucket's "
            "website endpoint (before S3 with URLs signed ahead where there is none), once from ext4 on the "
            "attached volume; both warm. And once cold: each asset is read once after the files of the drives, or "
            "of the filesystem, were taken out of the page cache.",
        ),
        held_equal=("bytes of an asset", "visitors at once"),
        limits=("A CDN serves most requests from its own caches near the visitor. It is not run. As in the cloud it "
                "stands before both sides and passes on 1 request in 20, in the price and in the latency: the "
                "visitors' p99 is then the storage's p80. Without it S3 Standard would miss this limit.",),
        loads=(asset.volume, *site.loads),
        needs=(part.need,),
        workload=Workload("20 GB of assets, 50 million reads a month of which a CDN passes on one in twenty, 10,000 "
                          "changes; visitors are elsewhere, so a volume needs a machine in front of it",
                          20, 2.5e6, 1e4, server=True),
        points=points, prepare=lambda stage: stage.put_objects(*fill), facts=facts)
