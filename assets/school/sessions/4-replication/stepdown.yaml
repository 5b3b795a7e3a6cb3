minutes: 5
lights: [mongo-primary, mongo-secondaries]
title: { en: Handing over on purpose, ar: تسليم الدور عن قصد }
text:
  en: |
    For maintenance you do not wait for a timeout. `rs.stepDown()` tells the primary to give up its role. It stops accepting writes, waits until a secondary has caught up, and asks that member to call an election at once. This **stepdown** usually takes a second or two, and loses nothing.

    ::picture durations

    ::example step-down

    The address of the primary has changed, and no server had to stop. The old primary does not stand for election for the next 60 seconds. If no secondary catches up within 10 seconds, the command fails and the primary keeps its role.

    Any secondary that is up to date may win. To choose the successor, first run `rs.freeze(60)` on the other one, which keeps it out of elections for a minute. In Marsad, the runbook **MongoDB failover** lets you name the successor, and verifies the result.

    This is how you upgrade a replica set without an outage. Restart the secondaries one at a time, and wait until each is `SECONDARY` again. Then step the primary down, and restart it last.
  ar: |
    في الصيانة لا تنتظر انتهاء مهلة. يطلب `rs.stepDown()` من الـ primary أن يترك دوره. فيتوقف عن قبول الكتابة، وينتظر حتى يلحق به عضو secondary، ثم يطلب منه أن يدعو إلى انتخاب فورًا. ويستغرق هذا الـ **stepdown** عادة ثانية أو ثانيتين، ولا يضيع فيه شيء.

    ::picture durations

    ::example step-down

    تغيّر عنوان الـ primary دون أن يتوقف أي خادم. ولا يترشح الـ primary القديم خلال الستين ثانية التالية. وإذا لم يلحق به أي عضو secondary خلال 10 ثوانٍ فشل الأمر واحتفظ بدوره.

    قد يفوز أي عضو secondary بياناته محدّثة. ولتختار الخلَف نفّذ أولًا `rs.freeze(60)` على العضو الآخر، فيبقى خارج الانتخابات دقيقة. وفي مرصد يتيح لك الـ runbook المسمّى **failover في MongoDB** أن تسمّي الخلَف، ثم يتأكد من النتيجة.

    وبهذه الطريقة تحدّث إصدار الـ replica set دون انقطاع. أعد تشغيل أعضاء secondary واحدًا بعد آخر، وانتظر حتى تعود حالة كل منهم `SECONDARY`. ثم نفّذ stepdown للـ primary، وأعد تشغيله أخيرًا.
mistake:
  en: |
    Testing failover only with `db.shutdownServer()`. A clean shutdown hands the role over first, so it is much faster than a crash. To learn what your application will go through, kill the process.
  ar: |
    اختبار الـ failover بالأمر `db.shutdownServer()` وحده. فالإيقاف المنظّم يسلّم الدور أولًا، فيكون أسرع بكثير من العطل. ولتعرف ما سيمر به تطبيقك أنهِ العملية قسرًا.
slides:
  - picture: durations
    say:
      en: For maintenance, `rs.stepDown()` hands the role to a secondary that has caught up. It takes a second or two, and loses nothing.
      ar: للصيانة يسلّم `rs.stepDown()` الدور إلى عضو secondary لحق بكل الكتابات. يستغرق ثانية أو اثنتين، ولا يضيع شيء.
  - example: step-down
    title: { en: 'A new primary, and nothing stopped', ar: عضو primary جديد دون توقف }
    say:
      en: To upgrade, restart the secondaries one at a time. Then step the primary down, and restart it last.
      ar: للترقية أعد تشغيل أعضاء secondary واحدًا واحدًا. ثم انقل دور primary، وأعد تشغيل صاحبه السابق أخيرًا.
notes:
  en: |
    Run "MongoDB failover" to give the member that you killed its role back, and compare the time with the election from before. Ask to which server you send the command, here and in Redis. In MongoDB it goes to the primary, and in Redis to the replica.
  ar: |
    نفّذ «failover في MongoDB» لتعيد إلى العضو الذي أنهيته دوره، وقارن المدة بالانتخاب السابق. اسأل: إلى أي خادم نرسل الأمر هنا، وإلى أيها في Redis؟ في MongoDB إلى الـ primary، وفي Redis إلى عقدة replica.
pictures:
  durations:
    caption:
      { en: 'How long writes have to wait, with the default settings.', ar: مدة انتظار الكتابات بالإعدادات الافتراضية. }
    bars:
      - {
          label: { en: Crash, ar: عطل },
          parts:
            [
              { size: 10, say: { en: '10 s of silence', ar: صمت 10 ثوانٍ }, tone: bad },
              { size: 2, say: { en: election, ar: انتخاب }, tone: warn },
            ],
        }
      - { label: stepdown, parts: [{ size: 2, say: { en: election, ar: انتخاب }, tone: warn }] }
examples:
  step-down:
    lab: set
    button: false
    mongosh: |
      db.hello().primary
      rs.stepDown().ok
      sleep(3000)
      db.hello().primary
    expect: ['^(127\.0\.0\.1:\d+)\n[^]*^1\n[^]*^(?!\1)127\.0\.0\.1:\d+']
