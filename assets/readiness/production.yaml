# From single servers to production in 20 working days. A task has evidence only where what Marsad reads says that it is done;
# every other task is ticked by hand. Ticks are kept by the id of their task: never give an id to another task. See template.yaml.
roadmap: production
title:
  en: Production in 20 days
  ar: إلى الإنتاج في 20 يومًا
weeks:
  - title:
      en: Servers and cache
      ar: الخوادم والـ cache
    stages:
      - id: redis
        title:
          en: Redis Cluster
          ar: Redis Cluster
        days: 2
        tasks:
          - id: redis-nodes
            title:
              en: Run six Redis nodes
              ar: تشغيل ست عقد Redis
            evidence: [{ reading: redis.nodes, at-least: 6 }, { reading: redis.nodes.down, is: 0 }]
            runbook: redis.add-node
          - id: redis-settings
            title:
              en: Configure Redis for production
              ar: ضبط إعدادات Redis للإنتاج
            evidence: [{ point: setup.redis-settings }, { point: setup.redis-memory }, { kit: redis }]
            runbook: redis.configure
          - id: redis-cluster
            title:
              en: Form the cluster, with three primaries that serve all slots
              ar: تكوين الـ cluster بثلاث عقد primary تخدم كل الـ slots
            evidence: [{ reading: redis.primaries, at-least: 3 }, { reading: redis.slots.covered, is: 16384 }]
            runbook: redis.create-cluster
          - id: redis-replicas
            title:
              en: Give every primary a replica
              ar: إضافة عقدة replica لكل عقدة primary
            evidence: [{ reading: redis.primaries, at-least: 1 }, { reading: redis.primaries.alone, is: 0 }]
            runbook: redis.add-node
          - id: redis-sentinel
            title:
              en: 'Decide on Sentinel: only a Redis outside the cluster needs it'
              ar: 'البت في أمر Sentinel: لا يحتاجه إلا Redis خارج الـ cluster'
          - id: redis-failover
            title:
              en: Test a Redis failover
              ar: تجربة failover في Redis
            evidence: [{ run: redis.failover }]
            runbook: redis.failover
          - id: redis-watched
            title:
              en: Monitor the servers
              ar: إبقاء الخوادم تحت المراقبة
            evidence: [{ point: monitoring.watched }]
      - id: cache
        title:
          en: Caching
          ar: التخزين في الـ cache
        days: 2
        tasks:
          - id: cache-memory
            title:
              en: Build the cache in the application's memory
              ar: بناء cache في ذاكرة التطبيق
          - id: cache-redis
            title:
              en: Build the cache in Redis
              ar: بناء cache في Redis
          - id: cache-levels
            title:
              en: 'Join the levels: memory, Redis, database'
              ar: 'ربط المستويات: الذاكرة ثم Redis ثم قاعدة البيانات'
          - id: cache-invalidation
            title:
              en: Invalidate cached values when their data changes
              ar: إبطال القيم المخزّنة عند تغيّر بياناتها
          - id: cache-expiry
            title:
              en: Give cached keys a TTL
              ar: إعطاء مفاتيح الـ cache قيمة TTL
            evidence: [{ point: caching.expiry }]
          - id: cache-warming
            title:
              en: Warm the cache after a start
              ar: ملء الـ cache مسبقًا بعد التشغيل
          - id: cache-hit-rate
            title:
              en: Reach a hit rate of 85 %
              ar: بلوغ hit rate بنسبة 85 %
            evidence: [{ point: caching.hit-rate }]
          - id: cache-measure
            title:
              en: Compare response times with and without the cache
              ar: مقارنة أزمنة الاستجابة مع الـ cache وبدونه
      - id: mongo
        title:
          en: MongoDB replica set
          ar: إعداد replica set في MongoDB
        days: 1
        tasks:
          - id: mongo-members
            title:
              en: Run three MongoDB members
              ar: تشغيل ثلاثة أعضاء MongoDB
            evidence: [{ reading: mongo.members, at-least: 3 }, { reading: mongo.members.down, is: 0 }]
            runbook: mongo.add-member
          - id: mongo-set
            title:
              en: Form the replica set, with three copies of the data
              ar: تكوين replica set بثلاث نسخ من البيانات
            evidence: [{ point: availability.mongo-copies }]
            runbook: mongo.initiate
          - id: mongo-secondaries
            title:
              en: Keep the replication lag of both secondaries low
              ar: إبقاء عضوي secondary قريبين من عضو primary
            evidence: [{ reading: mongo.secondaries, at-least: 2 }, { reading: mongo.lag.max, below: 10 s }]
          - id: mongo-writes
            title:
              en: Make majority the default write concern
              ar: جعل majority القيمة الافتراضية لـ write concern
            evidence: [{ point: availability.safe-writes }]
          - id: mongo-reads
            title:
              en: Choose the read preference of each query
              ar: اختيار read preference لكل استعلام
          - id: mongo-failover
            title:
              en: Test a MongoDB failover
              ar: تجربة failover في MongoDB
            evidence: [{ run: mongo.failover }]
            runbook: mongo.failover
          - id: mongo-sharding
            title:
              en: Decide whether and by which key to shard
              ar: البت في توزيع البيانات على shards وفي مفتاح التوزيع
  - title:
      en: The edge and monitoring
      ar: الحافة والمراقبة
    stages:
      - id: cdn
        title:
          en: CDN
          ar: شبكة CDN
        days: 2
        tasks:
          - id: cdn-account
            title:
              en: Open an account with a CDN
              ar: فتح حساب لدى مزوّد CDN
          - id: cdn-dns
            title:
              en: Route the site's addresses through a cache
              ar: تمرير عناوين الموقع عبر cache
            evidence: [{ cdn: caches }]
          - id: cdn-rules
            title:
              en: Apply the four cache rules
              ar: تطبيق قواعد الـ cache الأربع
            evidence: [{ cdn: rules }]
          - id: cdn-bundles
            title:
              en: Bundle scripts and styles
              ar: دمج ملفات السكربت والأنماط في حزم
          - id: cdn-vitals
            title:
              en: Measure the Web Vitals once, to compare with later
              ar: قياس Web Vitals مرة أولى للمقارنة لاحقًا
            evidence: [{ vitals: measured }]
          - id: cdn-firewall
            title:
              en: Turn on the firewall and the DDoS protection of the CDN
              ar: تفعيل جدار الحماية وصد هجمات DDoS في CDN
      - id: images
        title:
          en: Images
          ar: الصور
        days: 2
        tasks:
          - id: images-make
            title:
              en: Make the images in three formats and four widths
              ar: إنشاء الصور بثلاث صيغ وأربعة مقاسات
          - id: images-build
            title:
              en: Make new images smaller as part of each release
              ar: تصغير الصور الجديدة مع كل إصدار
          - id: images-markup
            title:
              en: Put the picture markup into the templates
              ar: وضع وسوم picture في القوالب
          - id: images-fast
            title:
              en: Render the largest element of a page quickly (LCP)
              ar: عرض أكبر عنصر في الصفحة في وقت جيد
            evidence: [{ vitals: LCP }]
          - id: images-steady
            title:
              en: Prevent layout shifts while images load (CLS)
              ar: إبقاء الصفحة ثابتة أثناء تحميل الصور
            evidence: [{ vitals: CLS }]
      - id: monitoring
        title:
          en: Monitoring
          ar: المراقبة
        days: 1
        tasks:
          - id: dashboards
            title:
              en: Have Prometheus scrape every server
              ar: قراءة كل الخوادم بواسطة Prometheus
            evidence: [{ point: monitoring.prometheus }]
          - id: alert-rules
            title:
              en: Agree on the alert rules and their thresholds
              ar: الاتفاق على قواعد التنبيه وحدودها
          - id: notifications
            title:
              en: Send alerts by mail or webhook
              ar: إرسال التنبيهات بالبريد أو عبر webhook
            evidence: [{ point: monitoring.channel }]
          - id: vitals-weekly
            title:
              en: Measure the Web Vitals every week
              ar: قياس Web Vitals كل أسبوع
            evidence: [{ vitals: weekly, within-days: 8 }]
          - id: reports
            title:
              en: Agree on who reads the weekly report
              ar: الاتفاق على من يقرأ التقرير الأسبوعي
  - title:
      en: Tests
      ar: الاختبارات
    stages:
      - id: load
        title:
          en: Load tests
          ar: اختبارات الحمل
        days: 2
        tasks:
          - id: load-place
            title:
              en: Prepare a place and a time for load tests
              ar: تجهيز بيئة وموعد لاختبارات الحمل
          - id: load-baseline
            title:
              en: Run a first load test, to compare with later
              ar: إجراء اختبار حمل أول للمقارنة لاحقًا
            evidence: [{ run: apps.load, parameter: users, at-least: 10 }]
            runbook: apps.load
          - id: load-1k
            title:
              en: Handle 1,000 users
              ar: تحمّل 1,000 مستخدم
            evidence: [{ run: apps.load, parameter: users, at-least: 1000 }]
            runbook: apps.load
          - id: load-5k
            title:
              en: Handle 5,000 users
              ar: تحمّل 5,000 مستخدم
            evidence: [{ run: apps.load, parameter: users, at-least: 5000 }]
            runbook: apps.load
          - id: load-10k
            title:
              en: Handle 10,000 users
              ar: تحمّل 10,000 مستخدم
            evidence: [{ run: apps.load, parameter: users, at-least: 10000 }]
            runbook: apps.load
          - id: load-50k
            title:
              en: Handle 50,000 users
              ar: تحمّل 50,000 مستخدم
            evidence: [{ run: apps.load, parameter: users, at-least: 50000 }]
            runbook: apps.load
          - id: load-results
            title:
              en: Go through the results, and name the bottlenecks
              ar: مراجعة النتائج وتحديد مواضع الاختناق
      - id: security
        title:
          en: Security tests
          ar: اختبارات الأمان
        days: 1
        tasks:
          - id: security-probes
            title:
              en: Probe the servers and the site, and fix what is critical
              ar: فحص الخوادم والموقع وإصلاح الحرج
            evidence: [{ security: no-critical }]
          - id: security-login
            title:
              en: Require authentication on the databases
              ar: رفض قواعد البيانات لمن لا يملك كلمة مرور
            evidence: [{ point: security.login }]
            runbook: mongo.require-login
          - id: security-penetration
            title:
              en: Commission an external penetration test
              ar: تكليف جهة خارجية بمحاولة الاختراق
          - id: security-injection
            title:
              en: Test the application against injection and XSS
              ar: اختبار التطبيق ضد الحقن وXSS
          - id: security-headers
            title:
              en: Send security headers
              ar: إرسال الترويسات التي تحمي المتصفح
            evidence: [{ security: headers }, { security: content-policy }]
          - id: security-csrf
            title:
              en: Test the application against CSRF
              ar: اختبار التطبيق ضد CSRF
          - id: security-pages
            title:
              en: Require a login for private pages
              ar: إلزام الصفحات الخاصة بتسجيل الدخول
            evidence: [{ security: needs-login }]
          - id: security-rights
            title:
              en: Test that no user reaches the data of another
              ar: التأكد من أن المستخدم لا يصل إلى بيانات غيره
          - id: security-rate
            title:
              en: Rate-limit requests
              ar: تحديد معدل الطلبات
            evidence: [{ security: rate-limit }]
      - id: stress
        title:
          en: Stress and recovery
          ar: الإجهاد والتعافي
        days: 2
        tasks:
          - id: stress-mongo
            title:
              en: Find the load at which MongoDB saturates
              ar: معرفة الحمل الذي يعجز عنده MongoDB
          - id: stress-redis
            title:
              en: Benchmark Redis under a rising load
              ar: قياس أداء Redis تحت حمل متصاعد
            evidence: [{ run: redis.benchmark, lasted: 30 s }]
            runbook: redis.benchmark
          - id: stress-cdn
            title:
              en: Test the CDN under load, with the consent of its provider
              ar: اختبار CDN تحت الحمل بموافقة المزوّد
          - id: stress-leaks
            title:
              en: Look for memory leaks in the application
              ar: البحث عن تسرّب الذاكرة في التطبيق
            evidence: [{ run: apps.soak, lasted: 30 min }]
            runbook: apps.soak
          - id: stress-machines
            title:
              en: Read the CPU and the network under load
              ar: قراءة استهلاك المعالج والشبكة تحت الحمل
          - id: stress-failover
            title:
              en: Have a recent failover drill of every kind of server
              ar: إجراء تجربة failover حديثة لكل نوع من الخوادم
            evidence: [{ point: availability.failover-drill }]
          - id: stress-recovery
            title:
              en: Restore a backup, and compare its data
              ar: استعادة نسخة احتياطية ومقارنة بياناتها
            evidence: [{ point: data.proven }]
            runbook: backup.drill
  - title:
      en: Launch
      ar: الإطلاق
    stages:
      - id: prepare
        title:
          en: Prepare production
          ar: تجهيز بيئة الإنتاج
        days: 2
        tasks:
          - id: production-hosts
            title:
              en: Put the copies of the data on different machines
              ar: توزيع نسخ البيانات على أجهزة مختلفة
            evidence: [{ point: availability.separate-hosts }]
          - id: production-variables
            title:
              en: Set the environment variables and the secrets
              ar: ضبط متغيرات البيئة والأسرار
          - id: production-tls
            title:
              en: Encrypt connections to the databases, with valid certificates
              ar: تشفير الاتصال بقواعد البيانات بشهادات صالحة
            evidence: [{ point: security.tls }, { point: security.certificates }]
          - id: production-domain
            title:
              en: Serve the site over HTTPS
              ar: تقديم الموقع عبر HTTPS
            evidence: [{ security: https }]
          - id: production-backups
            title:
              en: Take backups on a schedule
              ar: أخذ النسخ الاحتياطية بمهمة مجدولة
            evidence: [{ point: data.scheduled }, { point: data.recent-backup }]
            runbook: backup.take
          - id: production-on-call
            title:
              en: Agree on who is on call, day and night
              ar: الاتفاق على من يستجيب للتنبيه ليلًا ونهارًا
          - id: production-disaster
            title:
              en: Keep a copy of the backups in a second place
              ar: حفظ النسخ الاحتياطية في مكان ثانٍ
            evidence: [{ point: data.second-store }]
            runbook: backup.copy
          - id: production-runbooks
            title:
              en: Write the runbooks that are specific to your system
              ar: كتابة الـ runbooks الخاصة بنظامك
      - id: deploy
        title:
          en: Deployment
          ar: النشر
        days: 1
        tasks:
          - id: deploy-staging
            title:
              en: Test the release on staging one last time
              ar: اختبار الإصدار على staging للمرة الأخيرة
          - id: deploy-plan
            title:
              en: Prepare the deployment and its rollback
              ar: تجهيز النشر وطريقة التراجع عنه
            evidence: [{ run: deploy.prepare }]
            runbook: deploy.prepare
          - id: deploy-window
            title:
              en: Announce the maintenance window
              ar: الإعلان عن موعد الصيانة
          - id: deploy-release
            title:
              en: Deploy to production
              ar: النشر في بيئة الإنتاج
            evidence: [{ run: deploy.production }]
            runbook: deploy.production
          - id: deploy-smoke
            title:
              en: Confirm that every application server is healthy
              ar: التأكد من سلامة كل خوادم التطبيق
            evidence: [{ reading: apps.healthy, at-least: 1 }, { reading: apps.unhealthy, is: 0 }]
          - id: deploy-speed
            title:
              en: Confirm that database latency meets its targets
              ar: التأكد من أن قواعد البيانات تجيب بالسرعة المطلوبة
            evidence: [{ point: performance.mongo-latency }, { point: performance.redis-commands }]
          - id: deploy-problems
            title:
              en: Leave no critical problem open
              ar: عدم ترك أي مشكلة حرجة مفتوحة
            evidence: [{ point: monitoring.no-critical }]
          - id: deploy-standby
            title:
              en: Stay on call after the deployment
              ar: البقاء على استعداد بعد النشر
      - id: tune
        title:
          en: Monitor and tune
          ar: المتابعة والضبط
        days: 1
        tasks:
          - id: tune-daily
            title:
              en: Run the daily health check
              ar: تنفيذ فحص الصحة اليومي
            evidence: [{ run: health.daily, within-days: 7 }]
            runbook: health.daily
          - id: tune-review
            title:
              en: Go through the first metrics, and list what to improve
              ar: مراجعة الأرقام الأولى وحصر ما يحتاج إلى تحسين
          - id: tune-cache
            title:
              en: Tune TTLs and memory against evictions
              ar: ضبط TTL والذاكرة لتقليل مفاتيح evicted
            evidence: [{ point: caching.eviction }, { point: caching.expiry }, { reading: redis.evicted, is: 0 }]
          - id: tune-cdn
            title:
              en: Serve 95 % of the visitors' cacheable requests from the CDN
              ar: خدمة 95 % من طلبات الزوار القابلة للتخزين من CDN
            evidence: [{ cdn: hit-rate }]
          - id: tune-limits
            title:
              en: Fit the rate limits to the real traffic
              ar: مواءمة حدود المعدل مع الحركة الفعلية
          - id: tune-queries
            title:
              en: Give slow queries their indexes
              ar: إنشاء فهارس للاستعلامات البطيئة
            evidence: [{ point: indexes.no-scans }]
            runbook: mongo.create-index
          - id: tune-documents
            title:
              en: Bring the documentation up to date
              ar: تحديث التوثيق
      - id: handover
        title:
          en: Handover
          ar: التسليم
        days: 1
        tasks:
          - id: handover-training
            title:
              en: Train the team
              ar: تدريب الفريق
          - id: handover-documents
            title:
              en: Read the documentation together
              ar: مراجعة التوثيق مع الفريق
          - id: handover-runbooks
            title:
              en: Walk through the runbooks
              ar: شرح الـ runbooks خطوة بخطوة
          - id: handover-monitoring
            title:
              en: Show the monitoring and the alerts
              ar: عرض المراقبة والتنبيهات
          - id: handover-trouble
            title:
              en: Practise finding a fault
              ar: التدرّب على تشخيص عطل
          - id: handover-questions
            title:
              en: Answer the team's questions, and hand over what only you know
              ar: الإجابة عن أسئلة الفريق ونقل المعرفة إليه
          - id: handover-sign
            title:
              en: Sign off
              ar: التوقيع على التسليم
