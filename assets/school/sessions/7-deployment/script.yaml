minutes: 8
lights: [nginx, apps]
title: { en: The whole procedure, ar: الإجراء كاملًا }
text:
  en: |
    The steps now combine into one loop, which you repeat for each server. Everything slow, or likely to fail, happens before the first server leaves the service.

    ::picture loop

    This script is for one machine that runs four instances under the process manager pm2. Each instance starts from a link that points to the folder of its release. Read it, and look for the steps from the previous pages.

    ::example deploy-script

    Three details make it safe. It deploys a named version into a new folder, and `npm ci` installs exactly the packages in the lock file, so every server gets the same code and the previous release stays intact. The health check requires the new version. And `set -e` ends the script at the first failure, which leaves one server drained and three in service.

    Marsad's runbook **Rolling deployment behind nginx** follows the same loop. It shows its plan before it starts, waits for the requests in flight instead of a fixed time, and deploys the previous version again if a server is not healthy within 30 seconds. You will run it under load in the exercise.
  ar: |
    تجتمع الخطوات الآن في حلقة واحدة تكررها لكل خادم. وكل ما هو بطيء أو معرّض للفشل يجري قبل أن يخرج أول خادم من الخدمة.

    ::picture loop

    السكربت التالي لجهاز واحد يشغّل أربع نسخ من التطبيق تحت مدير العمليات pm2. وتبدأ كل نسخة من رابط يشير إلى مجلد إصدارها. اقرأه وابحث فيه عن خطوات الصفحات السابقة.

    ::example deploy-script

    ثلاثة تفاصيل تجعله آمنًا. فهو ينشر إصدارًا محددًا بالاسم في مجلد جديد، ويثبّت `npm ci` الحزم المذكورة في ملف القفل بالضبط، فتتلقى كل الخوادم الكود نفسه ويبقى الإصدار السابق كما هو. وفحص السلامة يشترط الإصدار الجديد. والسطر `set -e` ينهي السكربت عند أول فشل، فيبقى خادم واحد خارج الخدمة وثلاثة فيها.

    ويتبع runbook **النشر المتدرّج خلف nginx** في مرصد الحلقة نفسها. وهو يعرض خطته قبل أن يبدأ، وينتظر انتهاء الطلبات الجارية بدل مدة ثابتة، ويعيد نشر الإصدار السابق إن لم يصبح الخادم سليمًا خلال 30 ثانية. وستشغّله تحت الحمل في التمرين.
mistake:
  en: Running `pm2 stop`, `git pull` and `npm install` in the live folder. Requests in flight are cut, the server is away for the whole installation, and no previous release is left to return to.
  ar: تنفيذ `pm2 stop` ثم `git pull` ثم `npm install` في المجلد العامل. فتنقطع الطلبات الجارية، ويغيب الخادم طوال التثبيت، ولا يبقى إصدار سابق ترجع إليه.
slides:
  - picture: loop
    say:
      en: Repeat one loop for each server. Do everything slow, or likely to fail, before the first one leaves the service.
      ar: كرّر الحلقة نفسها لكل خادم. وأنجز كل ما هو بطيء أو معرّض للفشل قبل إخراج أول خادم.
  - example: deploy-script
    title: { en: The loop as a script, ar: الحلقة في سكربت }
    say:
      en: 'Find the three safeguards: a new folder, a check of the version, and `set -e`.'
      ar: 'ابحث عن الاحتياطات الثلاثة: مجلد جديد، وفحص للإصدار، و`set -e`.'
notes:
  en: Open the plan of the deployment runbook with version 1.1.0, without running it, and let the class match its steps to the script. Ask what state the script leaves if the second server fails. One runs the new version, one is drained, and two run the old version.
  ar: افتح خطة runbook النشر بالإصدار 1.1.0 دون تنفيذها، ودع المتدربين يطابقون خطواتها مع السكربت. اسأل في أي حال يترك السكربت الخوادم إذا فشل الثاني. واحد على الإصدار الجديد، وواحد خارج الخدمة، واثنان على القديم.
pictures:
  loop:
    caption:
      en: A server returns to service only after it has passed the check.
      ar: لا يعود الخادم إلى الخدمة إلا بعد اجتياز الفحص.
    boxes:
      rows:
        - a: { en: Drain and wait, ar: إخراج وانتظار }
          b: { en: Restart with the new version, ar: تشغيل الإصدار الجديد }
          c: { en: Health check, ar: فحص السلامة }
          d: { say: { en: Put back, ar: إعادة إلى الخدمة }, tone: good }
        - { e: { say: { en: Stop and roll back, ar: توقف وتراجع }, tone: bad } }
      arrows:
        - { from: a, to: b }
        - { from: b, to: c }
        - { from: c, to: d }
        - { from: c, to: e, say: { en: fails, ar: يفشل }, dashed: true }
examples:
  deploy-script:
    name: deploy.sh
    file: |
      #!/bin/sh
      set -eu
      version=$1
      release=/srv/shop/releases/$version

      if [ ! -e "$release/.built" ]; then
        git clone --branch "v$version" --depth 1 /srv/git/shop.git "$release"
        (cd "$release" && npm ci --omit=dev && touch .built)
      fi

      upstream() {
        sed -i "$1" /etc/nginx/conf.d/upstream.conf
        nginx -t
        nginx -s reload
      }

      for n in 1 2 3 4; do
        port=$((3000 + n))
        upstream "s/:$port;/:$port down;/"
        sleep 30   # longer than the slowest request
        ln -sfn "$release" "/srv/shop/app-$n"
        pm2 restart "app-$n"
        curl -fsS --retry 15 --retry-delay 2 --retry-connrefused \
          "http://127.0.0.1:$port/health" | grep -F "\"version\":\"$version\""
        upstream "s/:$port down;/:$port;/"
      done
    check: |
      sh -n deploy.sh && echo 'valid syntax'
    expect: ['valid syntax']
